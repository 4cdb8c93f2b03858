/** Plan steps for requests that have claimed their keys: a fault at their replica, and retries that take over. */

import type { FaultStep } from "../../model/run/fault.ts";
import { assumedLeaseMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { onReplica, otherReplica, slowly } from "./attempts.ts";

/** The safety margin added when waiting for a lease to expire. */
export const TAKEOVER_MS = 100;

/** Starts slow requests on the fault's replica, and injects the fault when they are half done. `steps` run during it. */
export function amidSlowRequests(
  holders: readonly AttemptPlan[],
  slowMs: number,
  fault: FaultStep & { readonly replica: number },
  steps: readonly Step[],
): readonly Step[] {
  return [
    { do: "start", attempts: onReplica(fault.replica, slowly(holders)) },
    { do: "wait", ms: Math.ceil(slowMs / 2) },
    { do: "during", fault, steps },
  ];
}

/** Waits until the leases have expired, and then retries on the other replica. */
export function takeover(context: PlanContext, attempts: readonly AttemptPlan[]): readonly Step[] {
  return [
    { do: "wait", ms: assumedLeaseMs(context.contract) + TAKEOVER_MS },
    { do: "persist", attempts: onReplica(otherReplica(context), attempts) },
  ];
}
