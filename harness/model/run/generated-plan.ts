/** A trial that `fuzz` has generated for a journey. Its steps are the usual ones, plus paused requests and simulated time. */
import type { HandlerPoint, ObjectStep, TrialPlan } from "./trial-plan.ts";

export type GeneratedStep = Extract<ObjectStep, { do: "deliver" | "fail" }> & {
  /** Before the step, stored timestamps are backdated by this much, so that leases expire. */
  readonly afterMs?: number;
  /** The request pauses here until the trial's last step has ended. Paused requests resume in order. */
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
