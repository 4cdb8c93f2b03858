/** A whole run tests each operation in each column of the scorecard. The plainest scenario of a column sees to that. */
import type { AttemptPlan, Endpoint, PlanContext } from "../model/run/scenario.ts";
import { wavesOf } from "./sizes.ts";

/** The endpoints that a plan has not used yet. A quick run has none. */
export function furtherEndpoints(
  { endpoints, isCoreOnly }: PlanContext,
  ...used: readonly Pick<Endpoint, "name">[]
): readonly Endpoint[] {
  return isCoreOnly ? [] : endpoints.filter(({ name }) => used.every((one) => one.name !== name));
}

/** Requests for the further slow endpoints, in groups of `size` that share one fault. */
export function furtherSlowGroups(
  context: PlanContext,
  used: Endpoint,
  size: number,
): readonly { readonly attempts: readonly AttemptPlan[]; readonly slowMs: number }[] {
  const slow = furtherEndpoints(context, used).flatMap(({ name, slowMs }) => (slowMs === null ? [] : { name, slowMs }));
  return (slow.length === 0 ? [] : wavesOf(slow, size)).map((group) => ({
    attempts: group.map(({ name }) => ({ operation: `${name}-held`, endpoint: name, caller: context.callers[0] })),
    slowMs: Math.min(...group.map(({ slowMs }) => slowMs)),
  }));
}
