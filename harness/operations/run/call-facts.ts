/** Adds the learned dependency calls of an operation to the data for scenario plans and for the history. */

import type { EndpointFacts } from "../../model/run/event.ts";
import { CALL_PHASES, siteOf } from "../../model/run/outbound.ts";
import type { Endpoint } from "../../model/run/scenario.ts";
import type { TargetFile, TargetOperation } from "../../model/target/target.ts";
import type { CallPlan } from "../../service/mocks/call-plans.ts";

/**
 * The phases that precede the calls. Most services claim the key, call their dependencies, and then write the effect.
 */
const BEFORE_CALLS = ["before-claim", "taking-over", "claimed"];

export function withCalls(given: Endpoint, plan: CallPlan | undefined): Endpoint {
  const endpoint = {
    ...given,
    ...(plan?.points?.length && { callPoints: plan.points }),
    ...(plan?.compensation && { compensation: plan.compensation }),
  };
  if (plan === undefined || plan.sites.length === 0) return endpoint;
  const { sites, usual, secondOperation } = plan;
  const split = endpoint.phases.findLastIndex((phase) => BEFORE_CALLS.includes(phase)) + 1;
  return {
    ...endpoint,
    phases: endpoint.phases.toSpliced(split, 0, ...plan.phases),
    calls: sites,
    ...(usual !== undefined && { usualCall: usual, isDownstream: true }),
    ...(secondOperation && { secondOperation }),
  };
}

export function callFactsOf(
  { downstream }: TargetOperation,
  plan: CallPlan | undefined,
): Pick<EndpointFacts, "isDownstream" | "mainCall" | "isCompensated"> {
  const compensated = plan?.compensation && ({ isCompensated: true } as const);
  if (plan?.main === undefined) return { isDownstream: downstream && plan?.usual === undefined, ...compensated };
  return { isDownstream: true, mainCall: plan.main, ...compensated };
}

/**
 * The call plan of a dry run, which assumes one call to the first dependency. A real run learns the plan from a
 * request.
 */
export function usualCallPlan({ dependencies = {} }: TargetFile): CallPlan {
  const [dependency = ""] = Object.keys(dependencies);
  const site = { dependency, route: "POST /*", noun: "call", count: 1, isAwaited: true, isNamed: true };
  return { sites: [site], usual: siteOf(site), phases: Object.values(CALL_PHASES) };
}
