/** Callers whose credentials stopped working during the run, such as a token that expired. */
import type { History } from "../../../../model/run/history.ts";
import { isConflictOrMismatch, isServerError } from "../../../../model/run/responses.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import type { Micros } from "../../../../model/target/operation.ts";

/**
 * Finds the first user whose credentials stopped working, and the time from which all their requests got 401. Null if
 * there is no such user.
 */
export function credentialsLostAt(history: History): { readonly caller: string; readonly at: Micros } | null {
  const lostAt = new Map<string, Micros>();
  for (const recorded of history.attempts) {
    const { attempt, outcome, invokedAt } = recorded;
    if (outcome.kind !== "responded" || isServerError(recorded)) continue;
    const isRefused = meantStatus(outcome) === 401 && !isConflictOrMismatch(history.contract, recorded);
    if (!isRefused) lostAt.delete(attempt.caller);
    else if (!lostAt.has(attempt.caller)) lostAt.set(attempt.caller, invokedAt);
  }
  const [first] = [...lostAt].sort(([, one], [, other]) => one - other);
  return first === undefined ? null : { caller: first[0], at: first[1] };
}
