/** Requests that get the target's processes ready before a fault fires. */

import type { AttemptPlan, PlanContext, Step } from "../model/run/scenario.ts";
import { times } from "./attempts.ts";
import { scaled } from "./sizes.ts";

const ATTEMPTS_PER_REPLICA = 3;

/**
 * A cold process may still be starting when the fault fires, and may take longer than a lease. So these clients retry
 * until they have their responses.
 */
export function warmUp(context: PlanContext, endpoint: string): readonly Step[] {
  return [{ do: "persist", attempts: attemptsOf(context, endpoint, scaled(context, ATTEMPTS_PER_REPLICA)) }];
}

/** Sends one request at a time, so that only the interleavings that follow race. */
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
