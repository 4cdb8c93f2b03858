/** Reruns a confirmed failure without breakpoints, or on a single replica, to show how likely it is in production. */

import type { TrialEnd } from "../../../model/run/route-facts.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { trialOf } from "../../../model/run/trial-steps.ts";
import { isInJob } from "../findings.ts";
import type { RouteSetting } from "../route-setting.ts";

/** How often to send the requests simultaneously, because a single attempt can miss the race. */
const BURSTS = 5;

/** Runs a trial, and returns whether it failed. Undefined if its breakpoint was not hit. */
type Fails = (plan: TrialPlan) => Promise<boolean | undefined>;

export async function conditionsOf(
  plan: TrialPlan,
  setting: RouteSetting,
  fails: Fails,
): Promise<Pick<TrialEnd, "withoutHolding" | "needsTwoReplicas">> {
  const [step] = plan.steps;
  if (step?.do === "overtake" && step.pauseMs !== undefined) return {};
  const isHeld = step?.do === "overtake" && step.members.length > 1 && !plan.expects && !isInJob(plan);
  const spansReplicas = setting.learnt.replicas > 1 && plan.kind === "repeat" && plan.steps.length > 1;
  const ofReplicas =
    spansReplicas && (await isRightOnOne(plan, setting, fails)) ? { needsTwoReplicas: true as const } : {};
  if (!isHeld || setting.plays.restoring.restarts || setting.service.target.isCompared) return ofReplicas;
  const burst = { ...plan, ...trialOf("at-once", [{ do: "deliver", members: step.members }]) };
  let failed = 0;
  for (let round = 0; round < BURSTS; round += 1) if (await fails(burst)) failed += 1;
  return { withoutHolding: { failed, tries: BURSTS } };
}

async function isRightOnOne(plan: TrialPlan, { learnt }: RouteSetting, fails: Fails): Promise<boolean> {
  const { replicas } = learnt;
  learnt.replicas = 1;
  try {
    return (await fails(plan)) === false;
  } finally {
    learnt.replicas = replicas;
  }
}
