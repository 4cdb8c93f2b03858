/**
 * Detects a request that timed out because the store proxy held its statements. Such an error is not the service's
 * fault.
 */
import type { TimedStep } from "./scheduler.ts";

/**
 * The errors with which PostgreSQL (listed first), MySQL, and MariaDB end a statement or a session that took too long,
 * or one side of a deadlock.
 */
const TIME_LIMITS = /^error (55P03|57014|25P03|25P04|57P05|40P01|1205|1213|1969|3024)\b/;
/**
 * The shortest common client-side timeout for a transaction. Such a timeout sends no message that the proxy could see.
 */
const TRANSACTION_MS = 1_000;
/**
 * A request that ends while a statement is held counts as timed out only if it waited at least this long for the
 * statement.
 */
const STATEMENT_MS = 100;

type Made = Pick<TimedStep, "statement" | "result" | "heldMs" | "leftAfterMs">;

/** `steps` belong to one request. `hasFailed` means that the request got a server error or no response. */
export function hasMetTimeLimit(steps: readonly Made[], hasFailed: boolean): boolean {
  // Exclude `nowait`. It has the error code of a timeout, but fails even if the lock is held only briefly.
  if (steps.some(({ statement, result }) => TIME_LIMITS.test(result) && !/\bnowait\b/.test(statement.text)))
    return true;
  if (!hasFailed) return false;
  if (steps.some(({ leftAfterMs }) => leftAfterMs >= STATEMENT_MS)) return true;
  const hasOwnError = steps.some(({ result }) => result.startsWith("error"));
  return !hasOwnError && steps.reduce((sum, { heldMs }) => sum + heldMs, 0) >= TRANSACTION_MS;
}
