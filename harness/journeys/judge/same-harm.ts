/**
 * The rule of `--against`: a wrong result is old if the merge base ends the same trial with the same harm, in the same
 * tables, columns, and calls, and at least as large. Less is not the same: a transfer that doubles only its debit loses
 * money. A fault at a statement that the base lacks is compared with the base's other faults at statements.
 */
import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type Changes, differencesBetween, type StateDifference } from "../../model/run/state-changes.ts";
import { isSameDisturbance, isSameTrial, type TrialId, trialIdOf } from "../../model/run/trial-id.ts";
import { placeOfWrong } from "../../model/run/wrong-place.ts";
import { isWrong } from "./assessment.ts";
import { hasAll, isWithin } from "./compared-marks.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { isExtraRow } from "./differences.ts";
import { allMarksOf, type Mark, marksOf } from "./harm-marks.ts";
import { writesOfRepeat, writesOnce } from "./right-ends.ts";
import { bookingsIn } from "./roles/bookings.ts";
import { routeJudge } from "./route-judge.ts";
import { effectsOfRepeat } from "./unanswered-repeat.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

export interface Harm {
  readonly group: RouteGroup;
  /** What fails or raises a question. */
  readonly marks: readonly Mark[];
  /** Also has the notes, because the base runs fewer experiments, and may so take a table for a log. */
  readonly allMarks: readonly Mark[];
}

/** A play that has ended wrong. */
export interface Outcome extends Harm {
  readonly trial: RouteTrial;
  readonly id: TrialId;
  /** What fails it, such as `orders: extra`. Empty for a question, and if a sweep may still repair it. */
  readonly wrong: readonly string[];
}

// These match the names of trials, which are ids.
const AT_STATEMENT = /a (write to|read of|commit of) /;
const AT_CALL = /a call to /;

/** A confirmation run replaces the first play of its trial. */
export const outcomesOf = onceFor((group: RouteGroup): readonly Outcome[] =>
  [...assessmentsOf(group)].flatMap(([trial, assessment]): Outcome | [] => {
    const { identity, start, isSecondPlay, isExplained, storedIn, slowPoll, bound, changes } = trial.end;
    const isRerun = (one: RouteTrial) => one.end.isSecondPlay && one.words === trial.words && one.story === trial.story;
    if (!identity || !isWrong(assessment) || isExplained || (!isSecondPlay && group.trials.some(isRerun))) return [];
    const { differences, response } = assessment.ifAllowed ?? assessment;
    const wrong = storedIn || slowPoll ? [] : wrongPlacesOf(assessment);
    const labels = [...wrong, ...(response?.level === "question" ? [`response: ${response.kind}`] : [])];
    const ofLabels = labels.map((name) => ({ place: placeOfWrong(name), name, size: 1 }));
    // No baseline judges a trial with a bound, so its harm is what it books.
    const booked = bound ? bookingHarmOf(group, changes) : { marks: [], allMarks: [] };
    const all = differences.map(({ difference }) => difference);
    // Beside a failure, another value in a stored response or a log only reflects that failure.
    const copies = wrong.length > 0 ? routeJudge.recordsOf(group) : [];
    const isCopy = ({ side, change }: StateDifference): boolean => side === "other" && copies.includes(change.place);
    const counted = differences.flatMap(({ level, difference }) =>
      level === "failure" || (level === "question" && !isCopy(difference)) ? difference : [],
    );
    const marks = [...ofLabels, ...booked.marks, ...marksOf(group, counted)];
    const allMarks = [...ofLabels, ...booked.allMarks, ...allMarksOf(group, all)];
    return { group, trial, id: trialIdOf(group.name, identity, start), wrong, marks, allMarks };
  }),
);

/** Leaves out each single play that only shows the harm of a confirmed failure again. */
export function distinctOutcomesOf(group: RouteGroup): readonly Outcome[] {
  const failed = outcomesOf(group).filter(({ trial, wrong }) => trial.end.isSecondPlay && wrong.length > 0);
  const follows = (now: Outcome, one: Outcome): boolean =>
    isSameTrial(now.id, one.id)
      ? isWithin(now.marks, one.allMarks)
      : !now.trial.end.isUnconfirmed && isSameHarm(now, one) && !needsLess(now, one);
  return outcomesOf(group).filter((now) => now.trial.end.isSecondPlay || !failed.some((one) => follows(now, one)));
}

export function repeatHarmOf(group: RouteGroup): Harm {
  return { group, marks: marksOf(group, effectsOfRepeat(group)), allMarks: allMarksOf(group, writesOfRepeat(group)) };
}

/** The harm if these changes occur once too often, or get lost: their calls, booked amounts, and new rows but logs. */
export function bookingHarmOf(group: RouteGroup, changes: Changes): Harm {
  const [all, bookings] = [differencesBetween(changes, [], group.facts.varying), bookingsIn(group, changes)];
  const records = routeJudge.recordsOf(group);
  const isBooked = (one: StateDifference): boolean =>
    bookings.some(({ place, column }) => place === one.change.place && column === one.column);
  const isRow = (one: StateDifference): boolean => isExtraRow(one) && !records.includes(one.change.place);
  const booked = all.filter((one) => isBooked(one) || isRow(one));
  return { group, marks: marksOf(group, booked), allMarks: allMarksOf(group, all) };
}

/** `ofBase` has the requests of the base. With `place`, only the harm to that table or call is compared. */
export function isOld(now: Outcome, ofBase: readonly RouteGroup[], place?: string): boolean {
  const own = place === undefined ? now : { ...now, marks: now.marks.filter((one) => one.place === place) };
  const base = ofBase.find(({ name }) => name === now.group.name);
  const alike = (base ? outcomesOf(base) : []).filter(
    (before) => (isSameTrial(before.id, now.id) || standsIn(before, now)) && !needsLess(now, before),
  );
  // Chance decides how many requests of a burst take effect, and which of their updates get lost. So all plays count.
  if (now.trial.kind === "at-once") {
    const coarse = own.marks.map(({ row: _, word: __, ...mark }) => mark);
    const times = now.trial.sent.length - 1 || 1;
    const isShown = (same: readonly Mark[]) => alike.some((before) => isWithin(same, before.allMarks, times));
    return alike.length > 0 && [...grouped(coarse, ({ name }) => name).values()].every(isShown);
  }
  // A single play may have ended before all its harm was done.
  if (!now.trial.end.isSecondPlay) return alike.some((before) => isWithin(own.marks, before.allMarks));
  return alike.some((before) => isSameHarm(own, isSameTrial(before.id, now.id) ? before : withoutCalls(before)));
}

/** The harm of the base counts only where the branch still writes. */
export function isSameHarm(now: Harm, before: Harm): boolean {
  const isWritten = ({ place, column, row }: Mark): boolean =>
    writesOnce(now.group).some((one) => one.place === place && (!row || column === undefined || column in one.cells));
  return isWithin(now.marks, before.allMarks) && hasAll(now.allMarks, before.marks.filter(isWritten));
}

/** Whether a fault now does its harm to a client that sent one request, while the other harm needed a retry. */
function needsLess({ trial }: Outcome, other: Outcome): boolean {
  return trial.fault !== undefined && trial.end.responses.length === 1 && other.trial.end.responses.length > 1;
}

/**
 * Whether `now` is a fault at a statement that the base lacks, and `before` is one of the base's that can replace it.
 * The same holds for a used key with an added field, if the base compares no field at all.
 */
function standsIn(before: Outcome, { id, group }: Outcome): boolean {
  const isAlike = (["start", "family"] as const).every((field) => before.id[field] === id[field]);
  if (isAlike && id.family === "other-payload")
    return [...assessmentsOf(before.group)].every(
      ([{ end }, one]) => end.identity?.family !== id.family || isWrong(one),
    );
  if (!isAlike || !AT_STATEMENT.test(id.name) || [id, before.id].some(({ name }) => AT_CALL.test(name))) return false;
  // Equal statements are numbered, so if the branch has more of them, each one may be the added one.
  const countIn = ({ name, trials }: RouteGroup): number =>
    Math.max(
      0,
      ...trials.map(({ end: { identity, start } }) =>
        identity && isSameDisturbance(trialIdOf(name, identity, start), id) ? (identity.nth ?? 1) : 0,
      ),
    );
  return countIn(group) > countIn(before.group);
}

/** An added statement may stand between two calls, where no statement of the base does. */
function withoutCalls(harm: Harm): Harm {
  const calls = writesOnce(harm.group).flatMap(({ kind, place }) => (kind === "call" ? place : []));
  return { ...harm, marks: harm.marks.filter(({ place }) => !calls.includes(place)) };
}
