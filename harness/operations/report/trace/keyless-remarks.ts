/**
 * The trace remarks for an action without a key. Such an action has no key table, a race consists of different
 * requests, and a scheduled run handles several items. A step therefore counts as a duplicate only if another request
 * made the original.
 */

import type { Recorded } from "../../../model/run/history.ts";
import { hasSucceeded, wasRefused } from "../../../model/run/responses.ts";
import type { TracedStatement } from "../../../model/run/trace.ts";
import type { ReportedAction, Symptom } from "../../../report/reported-action.ts";
import type { Case } from "../../../report/trace/case.ts";
import { canSee, hasSameValues, isSameStep, leftByFailure, repeatedCall } from "../../../report/trace/step-remarks.ts";
import {
  type Deed,
  isCall,
  isLasting,
  isLock,
  isOnlyBy,
  isSameActor,
  isStatement,
  mark,
  note,
  placeOf,
  type Remark,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import { outsideWrites } from "../../../report/trace/transaction-notes.ts";
import { entryOf } from "../failures/keyless-symptom.ts";
import { changedCalls } from "./call-marks.ts";
import { lastWrite } from "./write-marks.ts";
import { isInTable, wrongTallies } from "./wrong-tallies.ts";

/** The maximum number of marked steps. More would distract from the first. */
const MARKS_MAX = 2;

const MARKS: Readonly<Record<Symptom, (found: Case) => readonly Remark[]>> = {
  repeated: repeatedSteps,
  "refusal-took-effect": stepsOfRefusal,
  "done-too-early": earlyDone,
  unfinished: (found) => [...lastResponse(found), ...leftByFailure(found)],
  "given-up": (found) => [...lastResponse(found), ...leftByFailure(found)],
  "too-many-winners": lastWinner,
  "wrong-end": lastWrite,
};

export function keylessRemarks(found: Case, { symptom }: ReportedAction): readonly Remark[] {
  const marks = symptom === undefined ? [] : MARKS[symptom](found);
  const notes = marks.slice(0, 1).flatMap((one) => wayPastCheck(found, one));
  return [...marks, ...changedCalls(found), ...outsideWrites(found), ...notes];
}

/** The committed writes and executed calls at the places that the violation is about. */
function wrongSteps(found: Case): readonly Deed[] {
  const wrong = wrongTallies(found);
  return found.own
    .filter(isLasting)
    .filter((deed) =>
      wrong.some((one) =>
        isStatement(deed)
          ? deed.step.writes.some((table) => isInTable(one, table))
          : one.site.startsWith(placeOf(deed)),
      ),
    );
}

function repeatedSteps(found: Case): readonly Remark[] {
  const steps = wrongSteps(found);
  const hasItems = found.violation.action?.kind === "scheduled";
  const pairs = steps.flatMap((second, index) => {
    const earlier = steps.slice(0, index).filter((one) => isSameStep(one, second) && !isSameActor(one, second));
    // A scheduled run handles several items, so there a step is a duplicate only if its values are equal.
    const first = earlier.find((one) => hasSameValues(one, second)) ?? (hasItems ? undefined : earlier[0]);
    return first === undefined ? [] : { first, second };
  });
  // Prefer this trial's items, because a scheduled run also handles items left by earlier trials.
  const own = pairs.filter(({ second }) => found.victims.some(({ attempt }) => second.step.names.includes(attempt.id)));
  return (hasItems && own.length > 0 ? own : pairs).slice(0, MARKS_MAX).flatMap(({ first, second }) => {
    if (isCall(first) && isCall(second)) return repeatedCall(first.step, second.step);
    const same = hasItems ? "has the same values" : "did the same";
    return mark(
      second.step,
      (stepOf) => `written a second time: ${stepOf(first.step)} ${same}, and both were committed`,
    );
  });
}

function stepsOfRefusal(found: Case): readonly Remark[] {
  const marks = wrongSteps(found).flatMap(({ step, makers: [maker, ...others] }) => {
    if (maker === undefined || others.length > 0 || !wasRefused(found.history, maker)) return [];
    const fate = step.type === "call" ? "takes effect" : "is committed";
    return mark(step, (stepOf) => `this ${fate}, although ${found.labelOf(maker)} is refused in ${stepOf(maker)}`);
  });
  return marks.slice(0, MARKS_MAX);
}

function earlyDone({ victims: [first, duplicate], labelOf }: Case): readonly Remark[] {
  if (first === undefined || duplicate === undefined) return [];
  return [
    mark(
      duplicate,
      (stepOf) =>
        `the response of a finished request, but ${labelOf(first)} is still at work, and fails in ${stepOf(first)}`,
    ),
  ];
}

function lastResponse({ victims, violation: { action } }: Case): readonly Remark[] {
  const last = victims.at(-1);
  if (last === undefined) return [];
  if (action?.kind === "scheduled") return [mark(last, () => "an item is still unfinished after this run")];
  if (action?.symptom === "given-up") return [mark(last, () => "the last retry fails too, and an effect is missing")];
  return [mark(last, () => "the response of a finished request, so the client stops. But an effect is missing")];
}

function lastWinner({ victims, history, violation, labelOf }: Case): readonly Remark[] {
  const winners = victims
    .filter((one) => hasSucceeded(history, one))
    .sort((one, other) => one.completedAt - other.completedAt);
  const last = winners.pop();
  if (last === undefined || winners.length === 0) return [];
  const allowed = entryOf(history, violation)?.group.winners ?? Infinity;
  const why = allowed <= winners.length ? `only ${allowed} may win` : "one after another they do not all win";
  return [mark(last, () => `accepted as well as ${winners.map(labelOf).join(" and ")}, but ${why}`)];
}

/** Explains how the request with the marked step passed its check while a concurrent request was running. */
function wayPastCheck(found: Case, { about }: Remark): readonly Remark[] {
  const lasting = found.own.filter(isLasting);
  const effect = lasting.findLast((one) => one.step === about || one.makers[0] === about);
  const [request, ...others] = effect?.makers ?? [];
  if (effect === undefined || request === undefined || others.length > 0) return [];
  const isRival = (one: Recorded): boolean =>
    one !== request && one.invokedAt < request.completedAt && request.invokedAt < one.completedAt;
  const rivals = lasting.filter(isStatement).filter(({ makers: [one, other] }) => one && !other && isRival(one));
  const before = found.own
    .filter(isStatement)
    .filter((one) => isOnlyBy(one, request) && one.step.at < effect.step.at)
    .reverse();
  const wrong = wrongSteps(found);
  const decidedAt = (wrong.find((one) => isOnlyBy(one, request)) ?? effect).step.at;
  const missedBy = (read: Deed<TracedStatement>) =>
    rivals.filter(({ step, end = step }) => end.at > read.step.at && canSee(read.step, step));
  const checks = before.filter(
    (one) => one.step.kind === "read" && !isLock(one) && one.step.at < decidedAt && missedBy(one).length > 0,
  );
  const isInVain = ({ step }: Deed<TracedStatement>): boolean =>
    step.kind === "write" && rowsOf(step) === 0 && rivals.some((one) => one.step.text === step.text);
  const last = before.find((one) => isInVain(one) || checks.includes(one));
  if (last === undefined) return [];
  if (isInVain(last))
    return [note(last.step, (stepOf) => `this changes nothing, but the request goes on to ${stepOf(effect.step)}`)];
  const write = decidingWrite(missedBy(last), wrong);
  // Add no note if there are different reads, because the trace does not show which one is the check.
  if (write === undefined || !haveOneText(checks)) return [];
  return [note(last.step, (stepOf) => `this reads before the write of ${stepOf(write.step)} is committed`)];
}

/**
 * Picks the write in the same transaction as a wrong effect. Falls back to the first write if all have the same text.
 */
function decidingWrite(writes: readonly Deed<TracedStatement>[], wrong: readonly Deed[]): Deed | undefined {
  const transactions = wrong.filter(isStatement).map(({ step }) => step.transaction);
  const withEffect = writes.find(({ step }) => transactions.includes(step.transaction));
  return withEffect ?? (haveOneText(writes) ? writes[0] : undefined);
}

function haveOneText(statements: readonly Deed<TracedStatement>[]): boolean {
  return new Set(statements.map(({ step }) => step.text)).size === 1;
}
