/** What the watched tables show of one operation. */
import type { History, Recorded } from "../../model/run/history.ts";
import type { Tally } from "../../model/run/tally.ts";

export function talliesOf({ footprints }: History, { attempt }: Recorded): readonly Tally[] {
  return footprints?.tallies.get(attempt.reference) ?? [];
}
