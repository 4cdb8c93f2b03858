/** A candidate trial with its plan. Planners return all candidates, including those that a rule makes unnecessary. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";

export interface PlannedTrial extends TrialPlan {
  /** The rule that makes this trial unnecessary. `RouteRun.try` then records the candidate without playing it. */
  readonly settledBy?: CandidateRule;
}

export function settled(plan: PlannedTrial, rule: CandidateRule | false | undefined): PlannedTrial {
  return rule && !plan.settledBy ? { ...plan, settledBy: rule } : plan;
}

export function toPlay(plans: readonly PlannedTrial[]): readonly TrialPlan[] {
  return plans.filter(({ settledBy }) => settledBy === undefined);
}

/** Returns the id of a plan's candidate. All rounds of one burst share an id. */
export function candidateIdOf({ words, story }: TrialPlan): string {
  const isSaid = story === undefined || words.includes(story.replace(/^after (the setup of )?/, ""));
  return isSaid ? words : `${words} (${story})`;
}
