/**
 * Injects faults into the handlers of a baseline sequence: one trial for each write, each call, and each gap between
 * two effects.
 */
import type { HandlerFault, HandlerPoint, ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { trialInStoryOf } from "../../../model/run/trial-steps.ts";

/** `pointsOf` returns the statements and calls that a message's handler made in this sequence, in order. */
export function faultTrials(
  sequence: TrialPlan,
  pointsOf: (member: string) => readonly HandlerPoint[],
  hasDuplicates = false,
): readonly TrialPlan[] {
  const { steps } = sequence;
  return steps.flatMap((step, index) => {
    const [member] = step.do === "deliver" ? step.members : [];
    if (member === undefined) return [];
    const points = pointsOf(member);
    const failures = faultsAt(points).flatMap((found): readonly ObjectStep[] => {
      const besideCall = callBeside(found, points);
      const alone = { do: "fail", member, fault: besideCall ? { ...found, besideCall } : found } as const;
      // A SQLite write, which has a `verb`, cannot be paused while a duplicate runs.
      const mayHaveDuplicate = hasDuplicates && found.id !== "kill" && found.at.verb === undefined;
      return mayHaveDuplicate ? [alone, { ...alone, hasDuplicate: true }] : [alone];
    });
    return failures.map((failure) => trialInStoryOf(sequence, "fault", steps.with(index, failure)));
  });
}

/** Plans a kill during each call of a single command whose commits no proxy can observe. */
export function killsAtCalls(
  sequence: TrialPlan,
  member: string,
  points: readonly HandlerPoint[],
): readonly TrialPlan[] {
  return points
    .filter(({ kind }) => kind === "call")
    .map((at): ObjectStep => ({ do: "fail", member, fault: { id: "kill", at, besideCall: at.place } }))
    .map((step) => trialInStoryOf(sequence, "fault", [step]));
}

function faultsAt(points: readonly HandlerPoint[]): readonly HandlerFault[] {
  // If a loop sends one statement many times, only its first and last iterations get a fault.
  const nameOf = ({ statement, place, verb }: HandlerPoint): string => statement?.name ?? `${verb} ${place}`;
  const failures = points.flatMap((at, index): HandlerFault | [] => {
    const isFirst = points.findIndex((one) => nameOf(one) === nameOf(at)) === index;
    const isLast = points.findLastIndex((one) => nameOf(one) === nameOf(at)) === index;
    if (at.verb !== undefined) return isFirst ? { id: "write-refused", at } : [];
    if (at.statement === undefined) return isFirst || (isLast && at.nth) ? { id: "call-failed", at } : [];
    return at.isImplicit || !(isFirst || isLast) ? [] : { id: "write-refused", at };
  });
  return [...failures, ...killsAmong(points.filter(({ kind }) => kind === "commit" || kind === "call"))];
}

/**
 * The route of the call next to a fault: after a kill that follows a commit, or else before the fault with no commit in
 * between.
 */
function callBeside({ id, at, isAfter }: HandlerFault, points: readonly HandlerPoint[]): string | undefined {
  const isEffect = ({ kind }: HandlerPoint): boolean => kind === "call" || kind === "commit";
  const index = points.indexOf(at);
  const near = isAfter ? points.slice(index + 1).find(isEffect) : points.slice(0, index).findLast(isEffect);
  return id !== "call-failed" && near?.kind === "call" ? near.place : undefined;
}

/**
 * Plans kills between effects. A kill after the last effect is a lost acknowledgement, which repeated deliveries
 * already test. A handler with a single commit is killed before it, because it may have recorded the event in a store
 * that no proxy observes.
 */
function killsAmong(effects: readonly HandlerPoint[]): readonly HandlerFault[] {
  return effects.flatMap((at, index): HandlerFault | [] => {
    const before = effects[index - 1];
    if (at.kind === "commit") return before !== undefined || effects.length === 1 ? { id: "kill", at } : [];
    return before?.kind === "commit" ? { id: "kill", at: before, isAfter: true } : [];
  });
}
