/**
 * Counts the effects of keys that were sent with several payloads, if the contract allows only one payload to take
 * effect.
 */

import { harmsOf } from "../../../model/judging/harm.ts";
import type { History, KeyGroup } from "../../../model/run/history.ts";
import type { Harm } from "../../../model/target/harm.ts";
import { effectCounter } from "../evidence/effects/effect-counts.ts";
import { subjectsOf } from "../evidence/effects/record-and-effect.ts";
import { isRemembered } from "../evidence/effects/reference-use.ts";
import { takesOnePayload } from "../evidence/keys/other-payload.ts";

export interface SeveralPayloads {
  readonly group: KeyGroup;
  /** The markers of the payloads that have effects, and how many effects these have together. */
  readonly executed: readonly string[];
  readonly effects: number;
  readonly harms: readonly Harm[];
}

export function severalPayloads(history: History): readonly SeveralPayloads[] {
  const { contract } = history;
  const countOf = effectCounter(history);
  if (countOf === null || !takesOnePayload(contract)) return [];
  return subjectsOf(history).flatMap(({ group, references }) => {
    if (references.length < 2 || !isRemembered(contract, group)) return [];
    const executed = references.filter((reference) => countOf(reference) > 0);
    // Counts each payload once. The marker's own ledger entry reports several effects of one payload.
    const count = { least: executed.length, most: executed.length, isProof: true, isMain: true };
    const tallies = [{ source: "query", site: "effects", ...count }] as const;
    return {
      group,
      executed,
      effects: executed.reduce((sum, reference) => sum + countOf(reference), 0),
      harms: harmsOf({ told: "open", must: 0, may: 1, accepted: 0, tallies }),
    };
  });
}
