/**
 * Reports keys that had no final response when their clients stopped retrying, if the lease is long or undocumented.
 */

import { counted } from "../../../../core/counted.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isSuccess, name } from "../../../../model/run/responses.ts";
import { assumedLeaseMs, hasLongLease, isFinal, isToldToWait } from "../../../../model/run/retry-policy.ts";
import { PATIENCE_MS } from "../../../../model/run/tolerances.ts";
import { outlooksIn } from "./blocked-keys.ts";

export function abandonedNotes(history: History): readonly string[] {
  const { contract, scenario, run } = history;
  const isLong = hasLongLease(contract);
  if ((contract.leaseMs !== "undocumented" && !isLong) || !scenario.finished) return [];
  const abandoned = abandonedIn(history);
  const [first] = abandoned;
  if (first === undefined) return [];
  const waited = Math.max(...abandoned.map(({ tries }) => waitedFor(tries)));
  if (waited >= (isLong ? assumedLeaseMs(contract) : (run.patienceMs ?? PATIENCE_MS)) * 1000) return [];
  return [
    `${scenario.id}: ${counted(abandoned.length, "key")} had no final response when the clients stopped after up ` +
      `to ${(waited / 1_000_000).toFixed(1)} s, such as ${name(first.last)}. ${whyUndecided(history)}`,
  ];
}

function whyUndecided({ contract, scenario, run }: History): string {
  if (scenario.isCutShort) return "The run ended this scenario early, so this is not decided";
  if (hasLongLease(contract)) return "The lease is longer than that, so this is not decided";
  if (run.patienceMs !== undefined) return "patienceMs is longer than that, so this is not decided";
  return "The target file does not say how long that may take, so this is not decided. To decide it, set patienceMs to the time that your clients wait";
}

/**
 * Lists the retries of operations that got no final response. Omits those for which the key's stored record or other
 * evidence predicts the outcome.
 */
export function abandonedIn(history: History) {
  const { contract, operations, endlessKeys } = history;
  return operations.flatMap(({ operation, attempts }) => {
    const fate = outlooksIn(history).get(operation)?.fate;
    // A key with an `open` fate becomes a question instead, unless the user has answered it.
    if (fate !== undefined && (fate !== "open" || !history.run.hasNoLease)) return [];
    if (attempts.some(({ attempt: { key } }) => key !== null && endlessKeys.has(key))) return [];
    const tries = attempts.filter(({ attempt }) => attempt.persistent);
    const last = tries.at(-1);
    if (last === undefined || tries.some(({ outcome }) => isFinal(contract, outcome))) return [];
    // Skips an operation whose earlier attempt eventually succeeded, because that also stops the client.
    return attempts.some((one) => one.completedAt > last.invokedAt && isSuccess(history, one)) ? [] : [{ tries, last }];
  });
}

/**
 * Returns the last attempt of each client that gave up while a deliberately slow request was still running. In a
 * scenario without faults, those operations prove nothing.
 */
export function clientsThatGaveUp({ contract, operations, faults }: History): readonly Recorded[] {
  if (faults.length > 0) return [];
  return operations.flatMap((operation) => {
    if (!operation.kinds.some(({ persistent }) => persistent)) return [];
    const last = operation.attempts.findLast(({ attempt }) => attempt.persistent);
    return last?.attempt.condition === "slow" && isToldToWait(contract, last.outcome) ? [last] : [];
  });
}

function waitedFor(tries: readonly Recorded[]): number {
  return (tries.at(-1)?.invokedAt ?? 0) - (tries[0]?.invokedAt ?? 0);
}
