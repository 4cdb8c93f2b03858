/**
 * Finds the sign of a likely defect among repeats without a key: the first request marks an existing row, and the repeat
 * leaves that mark alone but has its effect again. A "send again" button looks the same, so the sign fails nothing.
 */

import type { RouteGroup } from "../../../model/run/route-group.ts";
import { isNumeric, type StateDifference, siteOfDifference, stateColumnsOf } from "../../../model/run/state-changes.ts";
import { isState } from "../../../model/run/usual-names.ts";
import { snakeCased } from "../../../model/target/secret-names.ts";
import { isListedIn } from "../differences.ts";
import { writesOfRepeat, writesOfRequest } from "../right-ends.ts";
import { unansweredRepeat } from "../unanswered-repeat.ts";
import { isBookkeeping, isNamedAsCode } from "./names.ts";
import { roleOf } from "./roles.ts";

/** The first request has changed the cell from `expected` to `actual`. */
export type Mark = Extract<StateDifference, { side: "other" }>;

const FLAG = /^(true|false|[tf01])$/i;
/** Such a column is meant to be overwritten. */
const OF_LATEST = /(^|_)(last|latest|current|token|otp|nonce|secret|expires?|expiry)(_|$)/;

export function ignoredMarkOf(group: RouteGroup): Mark | undefined {
  if (unansweredRepeat(group) === undefined) return undefined;
  const again = writesOfRepeat(group).map(siteOfDifference);
  const marks = writesOfRequest(group)
    .flatMap((one) => (one.side === "other" && isMark(one) ? one : []))
    .filter((one) => !again.includes(siteOfDifference(one)))
    .filter((one) => roleOf(group, one)?.source !== "experiment" && !isListedIn(group.rules.ignore, one));
  return marks.find(({ column }) => isState(column)) ?? marks[0];
}

/** A status, a flag, or a time or an id in an empty cell. An edit of a text or an amount is no mark. */
function isMark({ change, column, actual, expected }: Mark): boolean {
  // In a queue, `claimed_at` is a lease. Here a request has set it, as on a reward.
  const isOfTries = isBookkeeping(column) && !/claimed/i.test(column);
  if (change.expires || actual === null || isOfTries || OF_LATEST.test(snakeCased(column))) return false;
  if (isState(column) || (FLAG.test(actual) && FLAG.test(expected ?? actual))) return true;
  if (expected === null) return actual.startsWith("<") || (isNumeric(actual) && isNamedAsCode(column));
  // A name has a capital letter before small ones.
  return stateColumnsOf(change).includes(column) && !/\p{Lu}\p{Ll}/u.test(actual);
}
