/**
 * A full run must test every operation in every scorecard column. The simplest scenario of each column uses these
 * functions to cover the remaining operations.
 */

import type { AttemptPlan, Endpoint, PlanContext } from "../../model/run/scenario.ts";
import { attemptAt } from "./attempts.ts";
import { wavesOf } from "./sizes.ts";

/** Returns the endpoints that are not in `used`, or an empty list in a quick run. */
export function furtherEndpoints(
  { endpoints, isCoreOnly }: PlanContext,
  ...used: readonly Pick<Endpoint, "name">[]
): readonly Endpoint[] {
  return isCoreOnly ? [] : endpoints.filter(({ name }) => used.every((one) => one.name !== name));
}

/** Plans a request for each other endpoint that can be made slow, in groups of `size` that share one fault. */
export function furtherSlowGroups(
  context: PlanContext,
  used: Endpoint,
  size: number,
): readonly { readonly attempts: readonly AttemptPlan[]; readonly slowMs: number }[] {
  const slow = furtherEndpoints(context, used).flatMap(({ name, slowMs }) => (slowMs === null ? [] : { name, slowMs }));
  return (slow.length === 0 ? [] : wavesOf(slow, size)).map((group) => ({
    attempts: group.map(({ name }) => attemptAt(context, name, `${name}-held`)),
    slowMs: Math.min(...group.map(({ slowMs }) => slowMs)),
  }));
}
