/**
 * What a machine that stands still for a moment does to a target that keeps every promise: its own limits run out, and
 * its answer says so. Everything in a lab shares one machine, which need not be idle.
 */

import type { History, Recorded } from "../../model/run/history.ts";
import { hasOutlivedLease } from "../../model/run/patience.ts";
import { PROCESSOR_PATIENCE_MS, SLOW_MS, SLOW_SHARE } from "../../model/run/tolerances.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { Micros } from "../../model/target/operation.ts";
import { endpointOf, isConflict, isServerError, isTurnedAway } from "./answers.ts";
import { faultReach } from "./fault-reach.ts";
import { operationIdentity } from "./key-scope.ts";
import { oncePerHistory } from "./once.ts";

type Times = Pick<Recorded, "invokedAt" | "completedAt">;

/** The same, and it was told to come back: the new holder of its key may still carry its operation out. */
export function hasLeftItsKey(contract: Contract, recorded: Recorded): boolean {
  return hasOutlivedLease(contract, recorded) && isConflict(contract, recorded);
}

/** Told after so long that somebody else is to blame, it may be the processor, which was not waited for any longer. */
export function mayHaveMissedProcessor(history: History, recorded: Recorded): boolean {
  return (
    isServerError(recorded) &&
    isTurnedAway(recorded) &&
    endpointOf(history, recorded).isDownstream === true &&
    tookMicros(recorded) >= PROCESSOR_PATIENCE_MS * 1000
  );
}

/**
 * So long after it was sent may a request have begun: as long as the slowest answer took that nothing was to hold up.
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

/** The answer may only have been late. Attempts that waited for the same key say nothing about the machine. */
export function mayBeSlowness(history: History, recorded: Recorded): boolean {
  const own = operationIdentity(history.contract, recorded.attempt);
  const other = slowest(history).find(({ identity }) => identity !== own);
  return (other?.micros ?? 0) >= Math.max(SLOW_MS * 1000, tookMicros(recorded) * SLOW_SHARE);
}

interface Slowest {
  readonly identity: string;
  readonly micros: Micros;
}

/** The two operations that waited longest for an answer that is no failure, with nothing to hold them up. */
const slowest = oncePerHistory((history): readonly Slowest[] => {
  const faults = faultReach(history);
  let found: readonly Slowest[] = [];
  for (const recorded of history.attempts) {
    const micros = unaskedMicros(history, recorded);
    if (recorded.outcome.kind !== "responded" || isServerError(recorded) || micros <= (found[1]?.micros ?? 0)) continue;
    if (faults.lastTouching(recorded) !== null) continue;
    const identity = operationIdentity(history.contract, recorded.attempt);
    const same = found.find((one) => one.identity === identity);
    if (same !== undefined && same.micros >= micros) continue;
    found = [...found.filter((one) => one !== same), { identity, micros }]
      .sort((one, other) => other.micros - one.micros)
      .slice(0, 2);
  }
  return found;
});

/** How long it took beyond the time that it was asked to take. Zero: that is not known. */
function unaskedMicros(history: History, recorded: Recorded): Micros {
  const { condition } = recorded.attempt;
  if (condition === null) return tookMicros(recorded);
  const { slowMs } = endpointOf(history, recorded);
  return condition === "slow" && slowMs !== null ? tookMicros(recorded) - slowMs * 1000 : 0;
}

function tookMicros({ invokedAt, completedAt }: Times): Micros {
  return completedAt - invokedAt;
}
