/** A quick run plays less of a long scenario. */
import type { PlanContext } from "../model/run/scenario.ts";

/** A quick run takes this many samples. */
const QUICK_SAMPLES = 2;

export function isQuick({ samples }: PlanContext): boolean {
  return samples <= QUICK_SAMPLES;
}
