/**
 * Recognises a likely defect when a request without an idempotency key is repeated. The first request marks a row, as
 * with `paid = true`. The repeat ignores that mark, and has its effect again. An intended "send again" button looks the
 * same, so this pattern alone does not fail a route.
 */

import { snakeCased } from "../../../core/snake-cased.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { isNumeric, type StateDifference, siteOfDifference, stateColumnsOf } from "../../../model/run/state-changes.ts";
import { isState, senseOfTable } from "../../../model/run/usual-names.ts";
import { isListedIn } from "../differences.ts";
import { writesOfRepeat, writesOfRequest } from "../right-ends.ts";
import { unansweredRepeat } from "../unanswered-repeat.ts";
import { isBookkeeping, isNamedAsCode } from "./names.ts";
import { roleOf } from "./roles.ts";

/**
 * A value in a row, such as a status, that the first request changed. `expected` is the old value, `actual` the new.
 */
export type Mark = Extract<StateDifference, { side: "other" }>;

const FLAG = /^(true|false|[tf01])$/i;
/** Matches columns that are meant to be overwritten, such as `last_login` or `token`. */
const OF_LATEST = /(^|_)(last|latest|current|token|otp|nonce|secret|expires?|expiry)(_|$)/;

export function ignoredMarkOf(group: RouteGroup): Mark | undefined {
  if (unansweredRepeat(group) === undefined) return undefined;
  const again = writesOfRepeat(group).map(siteOfDifference);
  const marks = writesOfRequest(group)
    .flatMap((one) => (one.side === "other" && isMark(one) ? one : []))
    .filter((one) => !again.includes(siteOfDifference(one)))
    .filter((one) => (roleOf(group, one)?.source ?? "name") === "name" && !isListedIn(group.rules.ignore, one));
  return marks.find(({ column }) => isState(column)) ?? marks[0];
}

/** Whether a change marks a row as done: it sets a status or a flag, or fills an empty cell with a time or an id. */
function isMark({ change, column, actual, expected }: Mark): boolean {
  // Columns that only track retries do not mark a row as done. `claimed_at` is an exception: when a request sets it, it
  // usually means that a user has claimed something, such as a reward.
  const isOfTries = isBookkeeping(column) && !/claimed/i.test(column);
  if (change.expires || actual === null || isOfTries || OF_LATEST.test(snakeCased(column))) return false;
  // A session or a cache only remembers what the request has done.
  if (senseOfTable(change.place) === "housekeeping") return false;
  if (isState(column) || (FLAG.test(actual) && FLAG.test(expected ?? actual))) return true;
  if (expected === null) return actual.startsWith("<") || (isNumeric(actual) && isNamedAsCode(column));
  // A capitalised word, such as `Alice`, is a name and not a state.
  return stateColumnsOf(change).includes(column) && !/\p{Lu}\p{Ll}/u.test(actual);
}
