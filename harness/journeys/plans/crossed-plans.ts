/**
 * Plans trials in which a different request sends the key of an unfinished one: while that is running, after its error,
 * or after its lease. Then each client retries once.
 */

import { firstOfEach } from "../../core/grouped.ts";
import { pointInWords } from "../../model/run/handler-words.ts";
import type { HandlerPoint, ObjectStep, TrialPlan } from "../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../model/run/trial-steps.ts";
import { leasePoints } from "./lease-plans.ts";
import { afterFirstEffect, errorAt, type Handler, type ObservedStep } from "./route-plans.ts";

type Pair = readonly [first: string, second: string];

/** If the first request has no step at which it can pause, both are sent at once. */
export function crossedInFlight(members: Pair, at: HandlerPoint | undefined): TrialPlan {
  if (at === undefined) return crossedTrial(members, [{ do: "deliver", members }]);
  const phrase = `${members[0]} paused before the ${pointInWords(at)}, with ${members[1]} meanwhile`;
  return crossedTrial(members, [{ do: "overtake", members, at }], [phrase]);
}

export function crossedAfterErrors(handler: Handler, second: string): readonly TrialPlan[] {
  const { member, points } = handler;
  const failable = afterFirstEffect(points).filter(({ at }) => at.statement && !at.isLate && !at.isImplicit);
  return stagesAmong(failable, handler).map((at) =>
    crossedTrial([member, second], [{ do: "fail", member, fault: errorAt(at) }, ...inTurn([second])]),
  );
}

export function crossedAfterLeases(handler: Handler, second: string, pauseMs: number): readonly TrialPlan[] {
  const members = [handler.member, second] as const;
  return stagesAmong(leasePoints(handler, false), handler).map((at) =>
    crossedTrial(members, [{ do: "overtake", members, at, pauseMs }]),
  );
}

/** Keeps the first step after each commit or call, because only those change what the second request finds. */
function stagesAmong(steps: readonly ObservedStep[], { points }: Handler): readonly HandlerPoint[] {
  const stageOf = (step: ObservedStep) => points.slice(0, points.indexOf(step)).findLast(({ isDurable }) => isDurable);
  return firstOfEach(steps, stageOf).map(({ at }) => at);
}

function crossedTrial(
  members: Pair,
  steps: readonly ObjectStep[],
  phrases = trialOf("variation", steps).phrases,
): TrialPlan {
  return trialOf("variation", [...steps, ...inTurn(members)], {
    phrases: [...phrases, "a retry of each"],
    expects: [[members[0]], [members[1]], members],
  });
}
