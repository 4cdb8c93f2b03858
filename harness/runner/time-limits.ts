/** Did a request of an order meet a time limit because the gate held it? Its error then says nothing about the service. */
import type { TimedStep } from "./scheduler.ts";

/**
 * Errors by which PostgreSQL, and after them MySQL and MariaDB, end a statement or a session that took too long, or one
 * side of a deadlock.
 */
const TIME_LIMITS = /^error (55P03|57014|25P03|25P04|57P05|40P01|1205|1213|1969|3024)\b/;
/** The shortest usual limit of a client for a whole transaction. No message shows that it was reached. */
const TRANSACTION_MS = 1_000;
/** A request that ends sooner after it has sent a statement never meant to wait for it. */
const STATEMENT_MS = 100;

type Made = Pick<TimedStep, "statement" | "result" | "heldMs" | "leftAfterMs">;

/** `steps`: those of one request. `hasFailed`: it got a server error, or no answer. */
export function hasMetTimeLimit(steps: readonly Made[], hasFailed: boolean): boolean {
  // `nowait` has the error code of a time limit, and fails however short the other request holds its lock.
  if (steps.some(({ statement, result }) => TIME_LIMITS.test(result) && !/\bnowait\b/.test(statement.text)))
    return true;
  if (!hasFailed) return false;
  if (steps.some(({ leftAfterMs }) => leftAfterMs >= STATEMENT_MS)) return true;
  const hasOwnError = steps.some(({ result }) => result.startsWith("error"));
  return !hasOwnError && steps.reduce((sum, { heldMs }) => sum + heldMs, 0) >= TRANSACTION_MS;
}
