/** Requests that get the target's processes ready before a fault strikes. */

import type { AttemptPlan, PlanContext, Step } from "../model/run/scenario.ts";
import { times } from "./attempts.ts";
import { scaled } from "./sizes.ts";

const ATTEMPTS_PER_REPLICA = 3;

/**
 * A cold process may still be getting ready when the fault strikes, and may take longer than a lease. So these clients
 * retry until they have their answers.
 */
export function warmUp(context: PlanContext, endpoint: string): readonly Step[] {
  return [{ do: "persist", attempts: attemptsOf(context, endpoint, scaled(context, ATTEMPTS_PER_REPLICA)) }];
}

/** One request after the other, so that nothing races but the orders that follow. */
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
