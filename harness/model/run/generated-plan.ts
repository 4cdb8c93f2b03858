/** A trial that `fuzz` has composed on a checkpoint. Its steps are those of other trials, with pauses and time between them. */
import type { HandlerPoint, ObjectStep, TrialPlan } from "./trial-plan.ts";

export type GeneratedStep = Extract<ObjectStep, { do: "deliver" | "fail" }> & {
  /** Before the step, the stored times become so much older, so that leases expire. */
  readonly afterMs?: number;
  /** Its request waits at this point until the last step has ended. Paused requests go on in their order. */
  readonly pausesAt?: HandlerPoint;
  /** The calls that the paused request has yet to make. */
  readonly callsAhead?: readonly string[];
};

export interface GeneratedPlan extends TrialPlan {
  readonly isGenerated: true;
  readonly steps: readonly GeneratedStep[];
}

export function isGenerated(plan: TrialPlan | undefined): plan is GeneratedPlan {
  return plan !== undefined && "isGenerated" in plan;
}

/** The steps whose request is still paused when its lease expires. */
export function expiredPauses(steps: readonly GeneratedStep[]): readonly GeneratedStep[] {
  return steps.filter(({ pausesAt }, index) => pausesAt && steps.slice(index + 1).some(({ afterMs }) => afterMs));
}
