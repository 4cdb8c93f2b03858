/** A quick run executes a smaller part of each long scenario. */
import type { PlanContext } from "../../model/run/scenario.ts";

/** A quick run takes this many samples. */
const QUICK_SAMPLES = 2;

/**
 * How many times to send a sequence that has no race. A quick run of all scenarios sends it once, to leave time for
 * faults.
 */
export function repeatsOf({ isCoreOnly, samples }: PlanContext): number {
  return isCoreOnly ? 1 : samples;
}

export function isQuick({ samples }: Pick<PlanContext, "samples">): boolean {
  return samples <= QUICK_SAMPLES;
}

/**
 * Whether a failed request may leave its key claimed. A claim that rolls back with its transaction leaves nothing to
 * take over.
 */
export function leavesClaims({ seesStatements, endpoints }: PlanContext): boolean {
  return !seesStatements || endpoints.some(({ canFail }) => canFail);
}
