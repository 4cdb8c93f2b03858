/** Keys that were sent with several payloads, under a contract by which only one of these can take effect. */
import type { History, KeyGroup } from "../../model/run/history.ts";
import { takesOnePayload } from "./other-payload.ts";
import { subjectsOf } from "./record-and-effect.ts";
import { withinRetention } from "./responses.ts";

export interface SeveralPayloads {
  readonly group: KeyGroup;
  /** The markers of the payloads that have effects. */
  readonly executed: readonly string[];
}

export function severalPayloads(history: History): readonly SeveralPayloads[] {
  const { contract, effects } = history;
  if (!effects.known || !takesOnePayload(contract)) return [];
  return subjectsOf(history)
    .filter(
      ({ group, references }) =>
        references.length > 1 && withinRetention(contract, group).length === group.attempts.length,
    )
    .map(({ group, references }) => ({
      group,
      executed: references.filter((reference) => effects.value.has(reference)),
    }));
}
