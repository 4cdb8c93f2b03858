/** Plans which errors to inject, from the statements and calls that a request makes in its baseline run. */

import { implied } from "../../../../model/run/candidates.ts";
import type { HandlerFault, TrialPlan } from "../../../../model/run/trial-plan.ts";
import { trialOf } from "../../../../model/run/trial-steps.ts";
import { type PlannedTrial, settled } from "../../../plans/planned-trial.ts";
import {
  afterFirstEffect,
  errorAt,
  faultTrial,
  followsOpenWrite,
  type Handler,
  LONG_LOOP_TURNS,
  loopRuleOf,
} from "../../../plans/route-plans.ts";

const OF_QUEUE = implied("script-of-queue", "that script belongs to the library of the queue, and not to the service");

/** Plans an error at each statement and call, and the loss of the reply to each call. */
export function errorTrials({ member, points }: Handler): readonly PlannedTrial[] {
  // Skip the implicit commit of an autocommit statement. It cannot fail apart from that statement.
  return points
    .filter(({ at }) => !at.isImplicit)
    .flatMap((one) => {
      const { at } = one;
      // In a loop, normally only the first two iterations and the last one get an error. If an uncommitted write
      // precedes the loop, every iteration gets one, because an error that the service ignores may roll back that write
      // unnoticed. Very long loops are still shortened.
      const inLoop = loopRuleOf(one, points, followsOpenWrite(one, points) ? LONG_LOOP_TURNS : undefined);
      const rule = at.isLate && at.statement?.name === "eval" ? OF_QUEUE : inLoop;
      const faults: readonly HandlerFault[] =
        at.kind === "call" ? [errorAt(at), { id: "reply-lost", at }] : [errorAt(at)];
      return faults.map((fault) => settled(faultTrial(member, fault), rule));
    });
}

/**
 * Chooses the errors that most likely leave work half done: the errors of each call, and the first error after each
 * commit or call. If nothing follows a commit, it chooses the loss of that commit's reply.
 */
export function errorsAfterCommits(plans: readonly TrialPlan[], { points }: Handler): readonly TrialPlan[] {
  const faults = plans.flatMap((plan) => {
    const [step] = plan.steps;
    if (step?.do !== "fail" || step.hasDuplicate) return [];
    return {
      plan,
      isLostReply: step.fault.id === "reply-lost",
      index: points.findIndex(({ at }) => at === step.fault.at),
    };
  });
  const chosen = points.flatMap(({ at, isDurable }, index) => {
    if (!isDurable) return [];
    const next = faults.find((one) => one.index > index && !one.isLostReply);
    const own = faults.filter((one) => one.index === index);
    return at.kind === "call" ? [...own, next] : [next ?? own.find(({ isLostReply }) => isLostReply)];
  });
  return faults.filter((one) => chosen.includes(one)).map(({ plan }) => plan);
}

/** Plans trials that drop the database's reply to a commit. */
export function lostCommitTrials({ member, points }: Handler): readonly PlannedTrial[] {
  return points
    .filter(({ at, isDurable }) => isDurable && at.statement && at.kind !== "call")
    .map((one) => settled(faultTrial(member, { id: "reply-lost", at: one.at }), loopRuleOf(one, points)));
}

/**
 * Plans trials in which a duplicate arrives while the first request is paused, and the first request then fails.
 * They find a service that tells the duplicate "done" before the work is really done.
 */
export function earlySuccessTrials({ member, points }: Handler): readonly PlannedTrial[] {
  return afterFirstEffect(points)
    .filter(({ at }) => at.statement && !at.isLate && !at.isImplicit)
    .map((one) =>
      settled(
        trialOf("fault", [{ do: "fail", member, fault: errorAt(one.at), hasDuplicate: true }]),
        loopRuleOf(one, points),
      ),
    );
}

/** Plans a deadlock at each statement that can wait for a lock. Each may have its own handler of that error. */
export function deadlockTrials({ member, points }: Handler): readonly PlannedTrial[] {
  return points
    .filter(({ at, mayDeadlock }) => mayDeadlock && at.statement && !at.isImplicit)
    .map((one) =>
      settled(faultTrial(member, { id: "write-refused", form: "deadlock", at: one.at }), loopRuleOf(one, points)),
    );
}

export function lostResponseTrial(member: string): TrialPlan {
  return faultTrial(member, { id: "response-lost", at: { kind: "response", place: member } });
}
