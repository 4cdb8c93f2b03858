/**
 * Detects errors that a slow machine may have caused. All parts of a test environment share one machine, and a short
 * stall makes even a correct service hit its own timeouts.
 */

import type { History, Recorded } from "../../../../model/run/history.ts";
import { endpointOf, isConflict, isServerError, isTurnedAway } from "../../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../../model/run/retry-policy.ts";
import {
  BUSY_SHARE,
  OWN_TIMEOUT_MS,
  PROCESSOR_PATIENCE_MS,
  SLOW_MS,
  SLOW_PERIOD_MS,
  SLOW_SHARE,
} from "../../../../model/run/tolerances.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { operationIdentity } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";
import { faultReach } from "./fault-reach.ts";
import { timeoutQueues } from "./timeout-queues.ts";

type Times = Pick<Recorded, "invokedAt" | "completedAt">;

/**
 * Whether the attempt lost its key: it ran longer than its lease and got "in progress". The request that took over may
 * still execute the operation.
 */
export function hasLeftItsKey(contract: Contract, recorded: Recorded): boolean {
  return hasOutlivedLease(contract, recorded) && isConflict(contract, recorded);
}

/** Whether this is a 502, 503, or 504 that took long enough to be a timeout of the service's call to the processor. */
export function mayHaveMissedProcessor(history: History, recorded: Recorded): boolean {
  return (
    isServerError(recorded) &&
    isTurnedAway(recorded) &&
    endpointOf(history, recorded).isDownstream === true &&
    tookMicros(recorded) >= PROCESSOR_PATIENCE_MS * 1000
  );
}

/**
 * Estimates how long a request may have waited before its handler started. The estimate is the duration of the slowest
 * ordinary, fault-free request.
 */
export const delayMicros = oncePerHistory((history): Micros => {
  const faults = faultReach(history);
  let longest = 0;
  for (const recorded of history.attempts) {
    const isPlain = recorded.attempt.condition === null && recorded.outcome.kind === "responded";
    if (isPlain && tookMicros(recorded) > longest && faults.lastTouching(recorded) === null) {
      longest = tookMicros(recorded);
    }
  }
  return longest;
});

/**
 * Whether this is a slow server error while the machine lacked CPU. One of the service's own timeouts may then have
 * expired.
 */
export function mayBeOfBusyMachine(history: History, recorded: Recorded): boolean {
  return isServerError(recorded) && tookMicros(recorded) >= OWN_TIMEOUT_MS * 1000 && lackedCpu(history, recorded);
}

function lackedCpu({ busy }: History, recorded: Recorded): boolean {
  return overlapMicros(busy, recorded) >= tookMicros(recorded) * BUSY_SHARE;
}

function overlapMicros(spans: History["busy"], { invokedAt, completedAt }: Times): Micros {
  const overlaps = spans.map(({ from, until }) =>
    Math.max(0, Math.min(until, completedAt) - Math.max(from, invokedAt)),
  );
  return overlaps.reduce((sum, micros) => sum + micros, 0);
}

/**
 * Whether a slow machine may explain the missing response. Attempts that waited for the same key are no evidence of
 * that.
 */
export function mayBeSlowness(history: History, recorded: Recorded): boolean {
  const own = operationIdentity(history.contract, recorded.attempt);
  const microsMin = Math.max(SLOW_MS * 1000, tookMicros(recorded) * SLOW_SHARE);
  // Checks stalls separately, because all requests in flight then time out and no slow response is recorded.
  const stalls = history.busy.filter(({ isStall }) => isStall);
  if (overlapMicros(stalls, recorded) >= microsMin) return true;
  const queue = timeoutQueues(history).get(recorded);
  if (queue?.hasDrained && lackedCpu(history, recorded)) return true;
  const [first, last] = [periodOf(recorded.invokedAt) - 1, periodOf(queue?.until ?? recorded.invokedAt) + 1];
  // Includes the environment's other scenarios, because concurrent scenarios share the replicas.
  const near = history.environment.flatMap((scenario) =>
    [...slowest(scenario)].flatMap(([period, some]) => (period >= first && period <= last ? some : [])),
  );
  return near.some(({ identity, micros }) => identity !== own && micros >= microsMin);
}

function periodOf(at: Micros): number {
  return Math.floor(at / (SLOW_PERIOD_MS * 1000));
}

interface Slowest {
  readonly identity: string;
  readonly micros: Micros;
}

/** For each period, the two operations that waited longest for a response below 500, without a fault. */
const slowest = oncePerHistory((history): ReadonlyMap<number, readonly Slowest[]> => {
  const faults = faultReach(history);
  const byPeriod = new Map<number, readonly Slowest[]>();
  for (const recorded of history.attempts) {
    const found = byPeriod.get(periodOf(recorded.invokedAt)) ?? [];
    const micros = unaskedMicros(history, recorded);
    if (recorded.outcome.kind !== "responded" || isServerError(recorded) || micros <= (found[1]?.micros ?? 0)) continue;
    if (faults.lastTouching(recorded) !== null) continue;
    const identity = operationIdentity(history.contract, recorded.attempt);
    const same = found.find((one) => one.identity === identity);
    if (same !== undefined && same.micros >= micros) continue;
    const longest = [...found.filter((one) => one !== same), { identity, micros }]
      .sort((one, other) => other.micros - one.micros)
      .slice(0, 2);
    byPeriod.set(periodOf(recorded.invokedAt), longest);
  }
  return byPeriod;
});

/** The attempt's duration minus the delay that Idemproof requested. Zero if unknown. */
function unaskedMicros(history: History, recorded: Recorded): Micros {
  const { condition } = recorded.attempt;
  if (condition === null) return tookMicros(recorded);
  const { slowMs } = endpointOf(history, recorded);
  return condition === "slow" && slowMs !== null ? tookMicros(recorded) - slowMs * 1000 : 0;
}

function tookMicros({ invokedAt, completedAt }: Times): Micros {
  return completedAt - invokedAt;
}
