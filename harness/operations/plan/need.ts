/**
 * Builds and checks the prerequisites (needs) of scenarios. The same declaration decides whether to skip a scenario and
 * generates its reference documentation.
 */

import type { Endpoint, Need, Plan, PlanContext, Scenario } from "../../model/run/scenario.ts";
import { SKIP_KINDS, type SkipKind } from "../../model/run/skip-kind.ts";

/** Returns the scenario's plan, or the skip reason of its first unmet prerequisite. */
export function planIfPossible(scenario: Scenario, context: PlanContext): Plan {
  for (const { unmet } of scenario.needs ?? []) {
    const reason = unmet(context);
    if (reason !== null) return reason;
  }
  return scenario.plan(context);
}

export function need(text: string, isMet: (context: PlanContext) => boolean, skip: string, kind?: SkipKind): Need {
  return { text, unmet: (context) => (isMet(context) ? null : { skip, ...(kind && { kind }) }) };
}

export function endpointNeed(text: string, fits: (endpoint: Endpoint) => boolean, skip: string, kind?: SkipKind): Need {
  return need(text, ({ endpoints }) => endpoints.some(fits), skip, kind);
}

export function both(one: Need, other: Need): Need {
  return { text: `${one.text} with ${other.text}`, unmet: (context) => one.unmet(context) ?? other.unmet(context) };
}

export function either(one: Need, other: Need): Need {
  return {
    text: `${one.text}, or ${other.text}`,
    unmet(context) {
      const [first, second] = [one.unmet(context), other.unmet(context)];
      if (first === null || second === null) return null;
      if ("lacking" in first) return first;
      if ("lacking" in second) return second;
      const kind = SKIP_KINDS.find((known) => known === first.kind || known === second.kind);
      return { skip: `${first.skip}, and ${second.skip}`, ...(kind && { kind }) };
    },
  };
}

/** Asserts that a value exists, as the scenario's prerequisites (`needs`) guarantee. */
export function needed<Value>(value: Value | null | undefined | "undocumented"): Value {
  if (value === null || value === undefined || value === "undocumented") {
    throw new Error("a plan uses something that the `needs` of its scenario do not name");
  }
  return value;
}
