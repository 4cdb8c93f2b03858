/** Plans for services with a reconciler, which is a background process that finishes abandoned operations. */
import type { AttemptPlan, Endpoint, PlanContext, Step } from "../../model/run/scenario.ts";
import { abortedAfter } from "./attempts.ts";
import { placedAt, underFaults } from "./fault-steps.ts";

const CALLED = "downstream-called";
const RECONCILING = "reconciling";
/**
 * How long the client waits before it disconnects. The request needs this time to reach the failpoint where it hangs.
 */
const HOLDER_MS = 400;
/** After a lease has expired, a reconciler looks at the key within this time. */
export const RECONCILER_MS = 600;
/**
 * How many leases the reconciler stays blocked. A client that resumes an operation waits for one lease, and then needs
 * time for the operation.
 */
const BUSY_LEASES = 4;

/**
 * Runs steps in which clients resume operations, while the reconciler is held at another key so that it cannot
 * interfere. Without a reconciler, returns the steps unchanged.
 */
export function whileReconcilerIsBusy(
  { callers }: PlanContext,
  { name, phases }: Endpoint,
  leaseMs: number,
  steps: readonly Step[],
): readonly Step[] {
  if (!phases.includes(RECONCILING) || !phases.includes(CALLED)) return steps;
  const bait: readonly AttemptPlan[] = [{ operation: "reconciler", endpoint: name, caller: callers[0] }];
  const abandon = underFaults(placedAt(CALLED, { fault: "hang" }, bait), [
    { do: "send", attempts: abortedAfter(HOLDER_MS, bait) },
    { do: "wait", ms: leaseMs + RECONCILER_MS },
  ]);
  return [
    ...underFaults(placedAt(RECONCILING, { fault: "delay", ms: leaseMs * BUSY_LEASES }, bait), [
      ...abandon,
      { do: "until-fired" },
      ...steps,
    ]),
    { do: "persist", attempts: bait },
  ];
}
