/** A candidate with its plan. The planners return each one, also those that a rule spares from being played. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";

export interface PlannedTrial extends TrialPlan {
  /** `RouteRun.try` records such a candidate, and does not play it. */
  readonly settledBy?: CandidateRule;
}

export function settled(plan: PlannedTrial, rule: CandidateRule | false | undefined): PlannedTrial {
  return rule && !plan.settledBy ? { ...plan, settledBy: rule } : plan;
}

export function toPlay(plans: readonly PlannedTrial[]): readonly TrialPlan[] {
  return plans.filter(({ settledBy }) => settledBy === undefined);
}

/** The rounds of a burst are one candidate. */
export function candidateIdOf({ words, story }: TrialPlan): string {
  const isSaid = story === undefined || words.includes(story.replace(/^after (the setup of )?/, ""));
  return isSaid ? words : `${words} (${story})`;
}
