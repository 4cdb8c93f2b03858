/**
 * The harmless causes of an unexpected outcome in a correct service. Each invariant lists the causes that it accepts,
 * so a new cause has no effect until an invariant lists it.
 */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isConflictOrMismatch, isServerError } from "../../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../../model/run/retry-policy.ts";
import { wasDeclined } from "../calls/declines.ts";
import { isThrottledForAWhile } from "../keys/throttled.ts";
import { mayBeOfDeadConnection } from "./dead-connections.ts";
import { faultReach } from "./fault-reach.ts";
import { isReconnecting } from "./reconnecting.ts";
import { hasLeftItsKey, mayBeOfBusyMachine, mayBeSlowness, mayHaveMissedProcessor } from "./slow-machine.ts";

const EXPLAINS = {
  /**
   * A fault affected the attempt, or a request that blocked it. `fault-nature.ts` defines what each fault can affect.
   */
  fault: (history, recorded) => faultReach(history).lastTouching(recorded) !== null,
  /** A fault affected the attempt while it waited for its key. The loss of the key's holder does not count here. */
  "fault-while-waiting": (history, recorded) =>
    faultReach(history).lastTouchingWaiter(recorded) !== null || isReconnecting(history, recorded),
  /** The attempt's replica had not yet reconnected after a fault. */
  reconnecting: isReconnecting,
  /** An earlier fault had cut a connection that a pool still held. */
  "cut-connection": (history, recorded) => isServerError(recorded) && mayBeOfDeadConnection(history, recorded),
  /** On a slow machine, the attempt's lease expired, or the target's call to the processor timed out. */
  "missed-deadline": (history, recorded) =>
    hasLeftItsKey(history.contract, recorded) || mayHaveMissedProcessor(history, recorded),
  /** The attempt got a slow server error while the machine lacked CPU. */
  "busy-machine": mayBeOfBusyMachine,
  /** The attempt got no response, or a server error after its lease expired, and other requests were slow too. */
  "slow-machine": (history, recorded) => hasRunOutOfTime(history, recorded) && mayBeSlowness(history, recorded),
  /** The client exceeded a rate limit. */
  throttled: (history, recorded) => hasUnpromised(history, recorded, [429]),
  /** The service limits its load, and says when to retry. */
  overloaded: (history, recorded) => isThrottledForAWhile(history, recorded),
  /** The credentials were refused, for example because they had expired. */
  credentials: (history, recorded) => hasUnpromised(history, recorded, [401, 403]),
  /** The processor declined the operation. */
  decline: (history, { attempt }) => wasDeclined(history, attempt.reference),
} as const satisfies Readonly<Record<string, (history: History, recorded: Recorded) => boolean>>;

export type Explanation = keyof typeof EXPLAINS;

/** The explanations for responses that concern the user, and say nothing about the idempotency key. */
export const ABOUT_THE_CALLER = ["throttled", "credentials"] as const satisfies readonly Explanation[];

/** The explanations for errors that the test run or its machine caused. */
export const CAUSED_BY_THE_RUN = [
  "fault",
  "reconnecting",
  "cut-connection",
  "busy-machine",
] as const satisfies readonly Explanation[];

/** Returns the first explanation in `accepted` that applies to the attempt, or null. */
export function explanationOf<Accepted extends Explanation>(
  history: History,
  recorded: Recorded,
  accepted: readonly Accepted[],
): Accepted | null {
  return accepted.find((one) => EXPLAINS[one](history, recorded)) ?? null;
}

/**
 * Whether the attempt got no response, or a server error after its lease expired. A lease that is implemented as a
 * database timeout causes such an error.
 */
function hasRunOutOfTime({ contract }: History, recorded: Recorded): boolean {
  return recorded.outcome.kind === "indeterminate" || (isServerError(recorded) && hasOutlivedLease(contract, recorded));
}

/** Whether the response has one of these statuses, and is not the contract's response for a conflict or a mismatch. */
function hasUnpromised({ contract }: History, recorded: Recorded, statuses: readonly number[]): boolean {
  const { outcome } = recorded;
  return outcome.kind === "responded" && statuses.includes(outcome.status) && !isConflictOrMismatch(contract, recorded);
}
