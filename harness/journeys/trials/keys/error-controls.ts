/** Finds out whether a used key is the cause of an error, or the request itself. */

import type { ReadResponse } from "../../../model/run/route-facts.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { withNewKey } from "../experiments/requests/variants.ts";
import { type JourneyRoute, join } from "../journey-route.ts";

/**
 * If the last request of a plan gets a server error, plays a baseline in which that request has a new key. The judge
 * reads that baseline, so call this before the trials. Returns the plans unchanged.
 */
export async function withErrorControls(
  route: JourneyRoute,
  plans: readonly TrialPlan[],
): Promise<readonly TrialPlan[]> {
  await controlsOf(route, plans, ({ isPlainError }) => isPlainError === true);
  return plans;
}

/** For each plan whose last response `isSuspect`, gives that response and the one that a new key gets. */
export async function controlsOf(
  route: JourneyRoute,
  plans: readonly TrialPlan[],
  isSuspect: (last: ReadResponse) => boolean,
) {
  const { baselines, requests, request } = route;
  const pairs = [];
  for (const plan of plans.filter(({ kind }) => kind === "variation")) {
    const sent = plan.steps.flatMap(membersIn);
    // Only a plan whose own sequence is one of its baselines shows the error without a further play.
    if (!plan.expects?.some((sequence) => String(sequence) === String(sent))) continue;
    const last = (await baselines.of(sent, plan)).trial.end.responses.at(-1);
    if (last === undefined || !isSuspect(last)) continue;
    const control = withNewKey({ ...request, ...requests.named(last.member) }, 1);
    const { trial } = await baselines.of(sent.with(-1, join(route, control)), plan);
    pairs.push({ last, control: trial.end.responses.at(-1) });
  }
  return pairs;
}
