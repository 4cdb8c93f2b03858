/** Lists of attempts: many operations, or many attempts of one. */
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";

/** Returns `[make(1), …, make(count)]`. */
export function times<Value>(count: number, make: (number: number) => Value): readonly Value[] {
  return Array.from({ length: count }, (_, index) => make(index + 1));
}

/** The plain request of an operation, sent by the first caller. */
export function attemptAt({ callers }: PlanContext, endpoint: string, operation: string): AttemptPlan {
  return { operation, endpoint, caller: callers[0] };
}

/** The first attempts of `count` operations: `paid-1`, `paid-2`, and so on. */
export function numbered(count: number, attempt: AttemptPlan): readonly AttemptPlan[] {
  return times(count, (number) => ({ ...attempt, operation: `${attempt.operation}-${number}` }));
}

/** Like `numbered`, but spreads the operations over all endpoints, round-robin. */
export function atAllEndpoints(context: PlanContext, count: number, operation: string): readonly AttemptPlan[] {
  const { endpoints } = context;
  return times(count, (number) => {
    const endpoint = endpoints[number % endpoints.length] ?? endpoints[0];
    return attemptAt(context, endpoint.name, `${operation}-${number}`);
  });
}

/** The same attempt `count` times. */
export function copies(count: number, attempt: AttemptPlan): readonly AttemptPlan[] {
  return Array.from({ length: count }, () => attempt);
}

export function onReplica(replica: number, attempts: readonly AttemptPlan[]): readonly AttemptPlan[] {
  return attempts.map((attempt) => ({ ...attempt, replica }));
}

/**
 * The replica to send retries to while the first replica holds their key. It is the second replica, if there is one.
 */
export function otherReplica({ replicas }: PlanContext): number {
  return Math.min(1, replicas - 1);
}

/** The same attempts, each with a slow handler. */
export function slowly(attempts: readonly AttemptPlan[]): readonly AttemptPlan[] {
  return attempts.map((attempt) => ({ ...attempt, condition: "slow" }));
}

/** The same attempts, with clients that disconnect after `abortAfterMs`. */
export function abortedAfter(abortAfterMs: number, attempts: readonly AttemptPlan[]): readonly AttemptPlan[] {
  return attempts.map((attempt) => ({ ...attempt, abortAfterMs }));
}

/** Starts the attempts, if there are any. */
export function started(attempts: readonly AttemptPlan[]): readonly Step[] {
  return attempts.length === 0 ? [] : [{ do: "start", attempts }];
}
