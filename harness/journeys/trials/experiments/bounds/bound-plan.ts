/** Builds the plan of a trial with a bound. */

import type { Answers, EffectBound } from "../../../../model/run/effect-bound.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../../model/run/trial-steps.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { join, startAfterRequest } from "../../journey-route.ts";

export interface BoundPlan extends TrialPlan {
  readonly bound: EffectBound;
  /** What a breach means if the target file has no answer. */
  readonly byDefault: "note" | "question" | "failure";
  /** The values for `routes` that a question offers. Without them, it offers the setting of its kind. */
  readonly answers?: Answers;
}

/** Plans `request` on the state after the recorded request `earlier`. Without that, it starts before the route's request. */
export function boundPlan(
  route: JourneyRoute,
  request: FixedRequest,
  bound: EffectBound,
  earlier?: JourneyRequest,
): BoundPlan {
  const start = earlier && startAfterRequest(route, earlier);
  const phrases = earlier ? [earlier.name, request.name] : [`${request.name} alone`];
  const steps = inTurn([join(route, request)]);
  return { ...trialOf("variation", steps, { ...start, phrases, expects: [[]] }), bound, byDefault: "question" };
}
