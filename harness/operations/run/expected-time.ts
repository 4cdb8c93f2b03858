/**
 * Estimates from its plan how long a scenario takes. Shards are balanced with these figures, so they must be the same on
 * every machine. They only need to be right in relation to each other.
 */
import { assumedLeaseMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";

const STEP_MS = 25;
const REQUEST_MS = 3;
const SLOW_MS = 250;
/** After one of these faults, a process must start again. */
const RESTARTS = ["kill-replica", "stop-replica", "redeploy", "skewed-clock", "store-restarts", "database-crash"];
const RESTART_MS = 700;
const FAULT_MS = 100;
/** Clients do not wait for a lease that is longer than this. */
const LEASE_MS_MAX = 10_000;
const INTERLEAVING_MS = 200;
/** The assumed numbers of interleavings, if the limits give no counts. */
const INTERLEAVINGS = { fresh: 32, finished: 8, orphaned: 8 };

export function expectedMs(steps: readonly Step[], context: PlanContext): number {
  let ms = 0;
  for (const [index, step] of steps.entries()) {
    // After a fault, the first retries usually wait for a lease to end.
    const waitsForLease = step.do === "persist" && steps.slice(0, index).findLast(isFaultOrRetry)?.do === "during";
    ms += stepMs(step, context) + (waitsForLease ? Math.min(assumedLeaseMs(context.contract), LEASE_MS_MAX) : 0);
  }
  return ms;
}

function isFaultOrRetry(step: Step): boolean {
  return step.do === "during" || step.do === "persist";
}

function stepMs(step: Step, context: PlanContext): number {
  switch (step.do) {
    case "wait":
      return step.ms;
    case "together":
      return Math.max(0, ...step.lanes.map((lane) => expectedMs(lane, context)));
    case "during": {
      const faultMs = RESTARTS.includes(step.fault.fault) ? RESTART_MS : FAULT_MS;
      return faultMs + Math.max(expectedMs(step.steps, context), expectedMs(step.meanwhile ?? [], context));
    }
    case "while-fired":
      return expectedMs([...step.injections, ...(step.inTime ?? [])], context);
    case "interleavings": {
      const counts = step.limits.counts ?? INTERLEAVINGS;
      return step.cases.reduce((sum, { start }) => sum + counts[start] * INTERLEAVING_MS, 0);
    }
    default:
      return STEP_MS + ("attempts" in step ? requestsMs(step.attempts, context) : 0);
  }
}

function requestsMs(attempts: readonly AttemptPlan[], { endpoints }: PlanContext): number {
  const slow = attempts.find(({ condition }) => condition === "slow");
  const slowMs = slow && (endpoints.find(({ name }) => name === slow.endpoint)?.slowMs ?? SLOW_MS);
  return attempts.length * REQUEST_MS + (slowMs ?? 0);
}
