/** Keys that were still unresolved when their clients stopped, under a contract that documents no lease. */

import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { isFinal } from "../../model/run/patience.ts";
import { PATIENCE_MS } from "../../model/run/tolerances.ts";
import { name } from "./answers.ts";

export function abandonedNotes({ contract, operations, endlessKeys, scenario }: History): readonly string[] {
  if (contract.leaseMs !== "undocumented" || !scenario.finished) return [];
  const abandoned = operations.flatMap(({ attempts }) => {
    if (attempts.some(({ attempt: { key } }) => key !== null && endlessKeys.has(key))) return [];
    const tries = attempts.filter(({ attempt }) => attempt.persistent);
    const last = tries.at(-1);
    return last === undefined || tries.some(({ outcome }) => isFinal(contract, outcome)) ? [] : [{ tries, last }];
  });
  const [first] = abandoned;
  if (first === undefined) return [];
  const waited = Math.max(...abandoned.map(({ tries }) => waitedFor(tries)));
  if (waited >= PATIENCE_MS * 1000) return [];
  return [
    `${scenario.id}: ${counted(abandoned.length, "key")} had no final answer when the clients stopped after up to ${(waited / 1_000_000).toFixed(1)} s, such as ${name(first.last)}. The contract documents no lease, so this is not decided`,
  ];
}

function waitedFor(tries: readonly Recorded[]): number {
  return (tries.at(-1)?.invokedAt ?? 0) - (tries[0]?.invokedAt ?? 0);
}
