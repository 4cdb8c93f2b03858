/** Lists the attempts of a plan, so that their operations can be set up before any fault or race begins. */
import { allSteps } from "../../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../../model/run/scenario.ts";

/** Excludes the attempts of interleavings, whose number is not known in advance. */
export function attemptsIn(steps: readonly Step[]): readonly AttemptPlan[] {
  return allSteps(steps).flatMap((step) => ("attempts" in step ? step.attempts : []));
}
