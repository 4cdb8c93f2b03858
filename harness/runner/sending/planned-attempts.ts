/** Lists the attempts of a plan, so that their operations can be set up before any fault or race begins. */
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";

/** Without those of interleavings, whose number is not known in advance. */
export function attemptsIn(steps: readonly Step[]): readonly AttemptPlan[] {
  return steps.flatMap((step) => {
    if ("attempts" in step) return step.attempts;
    if ("steps" in step) return attemptsIn([...step.steps, ...(step.meanwhile ?? [])]);
    if ("lanes" in step) return attemptsIn(step.lanes.flat());
    return "injections" in step ? attemptsIn(step.injections) : [];
  });
}
