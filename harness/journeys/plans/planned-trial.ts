/** A trial as a planner returns it. Planners return every possible trial, and mark those that need not be played. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";

export interface PlannedTrial extends TrialPlan {
  /**
   * The rule that makes this trial unnecessary. If set, `RouteRun.try` records the rule and does not play the trial.
   */
  readonly settledBy?: CandidateRule;
}

export function settled(plan: PlannedTrial, rule: CandidateRule | false | undefined): PlannedTrial {
  return rule && !plan.settledBy ? { ...plan, settledBy: rule } : plan;
}

export function toPlay(plans: readonly PlannedTrial[]): readonly TrialPlan[] {
  return plans.filter(({ settledBy }) => settledBy === undefined);
}

/**
 * Returns the id under which the scorecard counts this trial. A trial that sends concurrent duplicates is repeated
 * several times. All these repetitions get the same id, and so count once.
 */
export function candidateIdOf({ words, story }: TrialPlan): string {
  const isSaid = story === undefined || words.includes(story.replace(/^after (the setup of )?/, ""));
  return isSaid ? words : `${words} (${story})`;
}
