/** Places faults in the handlers of a clean sequence: one trial for each write, each call, and each gap between two effects. */
import type { HandlerFault, HandlerPoint, TrialPlan } from "../model/run/trial-plan.ts";
import { trialInStoryOf } from "./trial-steps.ts";

/** `pointsOf`: what the handler of a member did in this sequence, in order. */
export function faultTrials(
  sequence: TrialPlan,
  pointsOf: (member: string) => readonly HandlerPoint[],
): readonly TrialPlan[] {
  const { steps } = sequence;
  return steps.flatMap((step, index) => {
    const [member] = step.do === "deliver" ? step.members : [];
    if (member === undefined) return [];
    return faultsAt(pointsOf(member)).map((fault) =>
      trialInStoryOf(sequence, "fault", steps.with(index, { do: "fail", member, fault })),
    );
  });
}

export function faultOf({ steps }: TrialPlan): { readonly member: string; readonly fault: HandlerFault } | undefined {
  return steps.find((step) => step.do === "fail");
}

function faultsAt(points: readonly HandlerPoint[]): readonly HandlerFault[] {
  // A loop sends one statement many times. Its first and its last turn stand for the others.
  const nameOf = ({ statement, place, verb }: HandlerPoint): string => statement?.name ?? `${verb} ${place}`;
  const failures = points.flatMap((at, index): HandlerFault | [] => {
    const isFirst = points.findIndex((one) => nameOf(one) === nameOf(at)) === index;
    const isLast = points.findLastIndex((one) => nameOf(one) === nameOf(at)) === index;
    if (at.statement === undefined) return isFirst ? { id: at.verb ? "write-refused" : "call-failed", at } : [];
    return at.isImplicit || !(isFirst || isLast) ? [] : { id: "write-refused", at };
  });
  return [...failures, ...killsAmong(points.filter(({ kind }) => kind === "commit" || kind === "call"))];
}

/**
 * A kill after the last effect is a lost acknowledgement, which the repeated deliveries show. A handler with one commit is
 * killed before it, because it may have noted the event where no proxy sees that.
 */
function killsAmong(effects: readonly HandlerPoint[]): readonly HandlerFault[] {
  return effects.flatMap((at, index): HandlerFault | [] => {
    const before = effects[index - 1];
    if (at.kind === "commit") return before !== undefined || effects.length === 1 ? { id: "kill", at } : [];
    return before?.kind === "commit" ? { id: "kill", at: before, isAfter: true } : [];
  });
}
