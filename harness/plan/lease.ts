/** The time for which a key stays claimed. Plans that wait for its end must be able to. */

import { assumedLeaseMs, LEASE_MS_MAX } from "../model/run/patience.ts";
import type { PlanContext } from "../model/run/scenario.ts";

interface Skip {
  readonly skip: string;
}

/** The lease, or why the plan cannot wait for its end. */
export function waitableLease({ contract }: PlanContext): { readonly leaseMs: number } | Skip {
  const leaseMs = assumedLeaseMs(contract);
  if (leaseMs <= LEASE_MS_MAX) return { leaseMs };
  return {
    skip: `a run does not wait for a lease of ${leaseMs} ms; start the target with ${LEASE_MS_MAX} ms or less and set contract.leaseMs`,
  };
}

/** The same for plans in which a second replica takes a key over. */
export function takeoverLease(context: PlanContext): { readonly leaseMs: number } | Skip {
  if (context.replicas < 2) return { skip: "a takeover needs a second replica (start.replicas)" };
  return waitableLease(context);
}

/** For plans that only wait if a key stays claimed: why that could take too long, or null. */
export function tooLongLease(context: PlanContext): Skip | null {
  const lease = waitableLease(context);
  return "skip" in lease ? lease : null;
}
