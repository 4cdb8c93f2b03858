/** Returns how often the attempt's operation wrote each watched table or column. */
import type { History, Recorded } from "../../../model/run/history.ts";
import type { Tally } from "../../../model/run/tally.ts";

export function talliesOf({ footprints }: History, { attempt }: Recorded): readonly Tally[] {
  return footprints?.tallies.get(attempt.reference) ?? [];
}
