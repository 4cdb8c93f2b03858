/**
 * Decides when a violation in a finished scenario becomes certain. Before that, the rest of the run could disprove it:
 * an effect may still arrive, and later requests may reveal a used-up quota, a dead connection, or a slow machine.
 */

import type { History, Recorded } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { siteOf } from "../../model/run/outbound.ts";
import { hasResponse, isServerError, isSuccess } from "../../model/run/responses.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import { OF_GROUND_TRUTH } from "../../model/run/violation-kind.ts";
import type { Micros } from "../../model/target/operation.ts";

export interface Circumstances {
  /** True if the service writes effects after its response, so a queue may delay them indefinitely. */
  readonly hasLateEffects: boolean;
  /** True if a simulated client of the scenario is still retrying in the background. */
  readonly isRetrying: boolean;
}

/**
 * - A time: the violation is certain if a reading of the effects that begins then still shows it.
 * - `open`: later requests decide.
 * - `never`: only the end of the run decides.
 */
export type CertainFrom = Micros | "open" | "never";

export function certainFrom(history: History, violation: Violation, circumstances: Circumstances): CertainFrom {
  const { harm, kind, call } = violation;
  const { limits = [], endpoints } = history.run;
  if (call !== undefined && !isAwaited(history, siteOf(call))) return "never";
  if (kind === "never-refunded") return "never";
  // A duplicate is certain at once, except for a second charge, which the target may still refund.
  if (harm === "twice") return kind === "extra-charge" ? settledAt(history) : 0;
  // Pending jobs are polled only at the end. A documented limit may also excuse contract violations that follow from
  // its harm.
  if (Object.values(endpoints).some(({ pending }) => pending) || (harm === undefined && limits.length > 0))
    return "never";
  const isOfGroundTruth = harm === "lost" || OF_GROUND_TRUTH.includes(kind);
  if (isOfGroundTruth && circumstances.hasLateEffects) return "never";
  const ids = new Set(violation.attempts);
  const failed = history.attempts.filter((one) => ids.has(one.attempt.id) && !isSuccess(history, one));
  if (failed.some(({ outcome }) => outcome.kind === "indeterminate" && outcome.reason === "timeout")) return "never";
  if (circumstances.isRetrying || !worksAgain(history, failed)) return "open";
  return isOfGroundTruth ? settledAt(history) : 0;
}

/** Whether the request waits for this call. Calls from a background job are linked to operations only at the end. */
function isAwaited({ outbound }: History, site: string): boolean {
  return Object.values(outbound?.footprints ?? {})
    .flat()
    .some((one) => one.isAwaited && siteOf(one) === site);
}

/**
 * When the scenario's effects must have arrived, with the same wait as a run's last reading. After a fault, the wait
 * also covers the lease.
 */
function settledAt({ operations, faults, contract: { leaseMs }, run }: History): Micros {
  const lastAt = operations.reduce((last, one) => Math.max(last, one.lastAt), 0);
  const slowMs = Math.max(0, ...Object.values(run.endpoints).map((one) => one.slowMs ?? 0));
  const repairMs = faults.length > 0 && leaseMs !== "undocumented" ? leaseMs : 0;
  return lastAt + 1000 * (Math.max(EFFECT_WITHIN_MS, repairMs) + slowMs);
}

/**
 * Whether new operations succeeded after these failed attempts: on their endpoints, and on the replicas that gave
 * server errors.
 */
function worksAgain(history: History, attempts: readonly Recorded[]): boolean {
  const failed = attempts.filter(hasResponse);
  if (failed.length === 0) return true;
  const lastAt = failed.reduce((last, { completedAt }) => Math.max(last, completedAt), 0);
  const fresh = history.environment
    .filter(({ scenario }) => (scenario.finishedAt ?? Infinity) > lastAt)
    .flatMap((later) =>
      later.groups.flatMap(({ attempts: [first] }) =>
        first !== undefined && first.invokedAt > lastAt && isSuccess(later, first) ? first.attempt : [],
      ),
    );
  const endpoints = new Set(fresh.map(({ endpoint }) => endpoint));
  const replicas = new Set(fresh.map(({ replica }) => replica));
  return failed.every(
    (one) => endpoints.has(one.attempt.endpoint) && (replicas.has(one.attempt.replica) || !isServerError(one)),
  );
}
