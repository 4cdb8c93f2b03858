/** The plan of a scenario in this run: its steps, or why it is not run. */

import type { FaultStep } from "../../model/run/fault.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { allSteps } from "../../model/run/recipe.ts";
import type { Plan, PlanContext, Scenario, Step } from "../../model/run/scenario.ts";
import { NOT_IN_CORE } from "../plan/failpoints.ts";
import { planIfPossible } from "../plan/need.ts";
import { runsGroups } from "../plan/trials/related.ts";
import { withinLimit } from "../plan/within-limit.ts";
import type { RunSize } from "./plan-context.ts";

export function planOf(scenario: Scenario, context: PlanContext): Plan {
  if (context.groups && !runsGroups(scenario, context.groups))
    return {
      skip: "this part of the target file has only groups, and none that this scenario tests",
      kind: "no-such-group",
    };
  const [first, ...others] = context.endpoints.filter((one) => scenario.sendsFailures || !one.compensation?.isPlain);
  if (first === undefined) return { skip: "the request of each operation fails by design", kind: "only-failures" };
  const plan = planIfPossible(scenario, { ...context, endpoints: [first, ...others] });
  const isLeftOut = context.isCoreOnly && scenario.isLong && !scenario.isCore?.(context);
  if (isLeftOut && !("skip" in plan)) return NOT_IN_CORE;
  return Array.isArray(plan) && context.inFlightMax !== undefined ? withinLimit(plan, context.inFlightMax) : plan;
}

/**
 * Turns off quick mode when only one scenario runs, so that it gets all its faults. `again` needs this to reach the
 * fault of any saved failure.
 */
export function sizeFor(scenarios: readonly Scenario[], size: RunSize): RunSize {
  return scenarios.length > 1 ? size : { ...size, takesTurns: false };
}

/** These invariants can be checked only if duplicates get conflict responses. */
const NEED_CONFLICTS: readonly InvariantId[] = [
  "conflict-only-while-in-flight",
  "conflict-invites-retry",
  "single-takeover",
  "zombie-is-fenced",
];

/**
 * Lists the invariants for which the scenario must produce evidence at this target. The other invariants are still
 * checked.
 */
export function exercisesOf({ exercises }: Scenario, { holdsDuplicates }: RunSize): readonly InvariantId[] {
  return holdsDuplicates ? exercises.filter((id) => !NEED_CONFLICTS.includes(id)) : exercises;
}

/** Whether the plan may inject a network fault, which needs Toxiproxy. */
export function hasNetworkFault(plan: Plan): boolean {
  return Array.isArray(plan) && faultsIn(plan).some((fault) => "link" in fault);
}

export function faultsIn(steps: readonly Step[]): readonly FaultStep[] {
  return allSteps(steps).flatMap((step) => (step.do === "during" ? [step.fault] : []));
}
