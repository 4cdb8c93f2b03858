/** What a rule of the policy knows about one difference, and the questions that it may ask about it. */

import { NEW_KEY } from "../../model/run/key-use.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { isRecorded } from "../../model/run/unrecorded.ts";
import { isExtraRow, isListedIn } from "./differences.ts";
import { hasSuccess, isSkippedByRepeat } from "./right-ends.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { isFailedTry } from "./roles/failed-tries.ts";
import { likenessOf } from "./roles/likeness.ts";
import { hasClearQuantity, mayHaveQuantity } from "./roles/quantities.ts";
import { promisesOnce, type Role, roleOf } from "./roles/roles.ts";
import { strandedStatusAt } from "./roles/stranded-status.ts";
import { isDisturbed, isMarkOfRetry } from "./signs.ts";
import type { Comparison } from "./violation.ts";

/** The input of a policy rule: one difference, with its trial, its baseline, and the role of its table. */
export interface Case extends Comparison {
  readonly difference: StateDifference;
  /** Whether any request in the trial must take effect only once. */
  readonly isOnce: boolean;
  readonly role: Role | undefined;
  readonly likeness: string | undefined;
}

export function caseOf(difference: StateDifference, comparison: Comparison): Case {
  const { group, trial } = comparison;
  const isOnce = promisesOnce(group) || trial.sent.some((member) => member in group.facts.onceBy);
  const likeness = doubtAboutCall(group, difference) ?? likenessOf(difference, comparison);
  const role = roleOf(group, difference, isOnce);
  if (role?.kind === "log" && isLogInDoubt(role, difference, comparison))
    return { ...comparison, difference, isOnce, role: undefined, likeness: "it may be a log, or a part of the work" };
  return { ...comparison, difference, isOnce, role, likeness };
}

/**
 * Whether a table that looks like a log may hold real effects. Its name is not enough if the service reads the table,
 * or if a trial without a fault adds a row that a plain repeat does not: the work has then run twice.
 */
function isLogInDoubt({ source }: Role, difference: StateDifference, { group, trial }: Comparison): boolean {
  const { place } = difference.change;
  const isOnlyNamed = source === "name" && isRecorded(group.facts, "roles");
  if (group.facts.unread.includes(place))
    return isOnlyNamed && isExtraRow(difference) && !isDisturbed(trial) && isSkippedByRepeat(group, place);
  if (isOnlyNamed) return true;
  return trial.fault?.id === "kill" && strandedStatusAt(group, trial, difference) !== undefined;
}

/**
 * Returns a predicate for bookkeeping differences, such as log rows.
 * Other rules judge those, so the check for a reversed booking ignores them.
 */
export function isRecord(comparison: Comparison): (difference: StateDifference) => boolean {
  return (difference) => {
    const context = caseOf(difference, comparison);
    const isGuessed = context.likeness !== undefined && !hasClearQuantity(context.group, difference);
    const recordsTry = isMarkOfRetry(context) || isFailedTry(context);
    return context.role !== undefined || isGuessed || recordsTry;
  };
}

/**
 * Whether the difference is in an idempotency-key table, and is not a second row for one key.
 * A request with a new key may store it even if it changes nothing else, as the loser of a race for a limit may.
 * A record that does not show its key may get a new name in each try, so its rows are not counted. Nor are those of
 * a list that only answers retries.
 */
export function isOfKeyRecord({ role, difference: { side, change }, clean, trial, group }: Case): boolean {
  const { keyRecords, holdsKey, replayed = [] } = group.facts.evidence;
  const isHidden = keyRecords.includes(change.place) && !holdsKey.includes(change.place);
  if (role?.kind === "keys" && (isHidden || replayed.includes(change.place))) return true;
  const rowsIn = ({ end }: typeof trial): number => end.changes.filter(({ place }) => place === change.place).length;
  const isLimit = trial.end.identity?.family === "limit";
  const keys = new Set(trial.sent.map((member) => (isLimit || member.endsWith(NEW_KEY) ? member : ""))).size;
  return role?.kind === "keys" && (side !== "extra" || rowsIn(clean) === 0 || rowsIn(trial) <= keys);
}

/** Whether the request was sent again at the end of the trial. Failed retries count. */
export function wasRepeated({ group, trial }: Case): boolean {
  const hasUnmarkedRepeat = !isRecorded(group.facts, "final-retries") && trial.fault !== undefined;
  return trial.end.repeat !== undefined || !hasSuccess(trial) || hasUnmarkedRepeat;
}

export function isLikeHarmlessRecord({ likeness, isOnce, group, difference }: Case): boolean {
  return likeness !== undefined && !isOnce && !mayHaveQuantity(group, difference);
}

export function listsNoLogs({ group: { facts } }: Case): boolean {
  return !isRecorded(facts, "roles") || (facts.snapshot !== undefined && facts.snapshot.logs === undefined);
}

export function isCall({ difference }: Case): boolean {
  return difference.change.kind === "call";
}

/**
 * Whether the route promises no idempotency and executes every repeat.
 * The user gets a separate question about such routes.
 */
export function runsAgain({ group }: Case): boolean {
  return !promisesOnce(group) && group.facts.repeat?.effect === "runs-again";
}

export function isSometimesMissing({ group, difference }: Case): boolean {
  return difference.side === "missing" && isListedIn(group.rules.sometimes ?? [], difference);
}
