/** Requests that get the target's processes ready before a fault fires. */

import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { times } from "./attempts.ts";
import { scaled } from "./sizes.ts";

const ATTEMPTS_PER_REPLICA = 3;

/**
 * Warms up each replica, because a cold process may still be starting when the fault fires. The clients retry until
 * they get a response, because a cold request can outlast a lease.
 */
export function warmUp(context: PlanContext, endpoint: string): readonly Step[] {
  return [{ do: "persist", attempts: attemptsOf(context, endpoint, scaled(context, ATTEMPTS_PER_REPLICA)) }];
}

/** Warms up with one request at a time, so that the only races are in the interleavings that follow. */
export function warmUpInTurn(context: PlanContext, endpoint: string): readonly Step[] {
  return attemptsOf(context, endpoint, 1).map((attempt) => ({ do: "persist", attempts: [attempt] }));
}

function attemptsOf({ callers, replicas }: PlanContext, endpoint: string, perReplica: number): readonly AttemptPlan[] {
  return times(replicas * perReplica, (number) => ({
    operation: `warm-up-${number}`,
    endpoint,
    caller: callers[0],
    replica: number % replicas,
  }));
}
