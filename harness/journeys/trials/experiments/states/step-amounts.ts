/** Computes the amount that a request sends in a state, and how much stock or balance is left for that request. */

import { type AmountLimit, SHARE, unitOf } from "../limits/amount-limit.ts";
import type { Resources } from "../limits/measure-resources.ts";
import type { Reserve, Situation } from "./attempts.ts";
import type { Position } from "./position.ts";
import { levelAt } from "./position.ts";
import type { Step } from "./steps.ts";

type Numbers = ReadonlyMap<string, number>;

/**
 * A request in the snapshot may name a column, as in "pay with all of orders.total".
 * If that column has been renamed, this returns the request with the new column name.
 */
export function withPresentSite(
  step: Step,
  limit: AmountLimit | undefined,
  { sure }: Resources,
  numbers: Numbers,
): Step {
  if (step.site === "" || numbers.has(step.site) || sure.some(({ site }) => site === step.site)) return step;
  const only = sure.length === 1 ? sure[0]?.site : undefined;
  return { ...step, site: (step.way === "short" ? only : limit?.site) ?? step.site };
}

export function amountOf(
  { way, site, factor = 1 }: Step,
  limit: AmountLimit | undefined,
  numbers: Numbers,
  { sure }: Resources,
): Situation["amount"] {
  if (limit === undefined) return site || way === "huge" || way === "large" ? null : undefined;
  if (way === "huge" || way === "large") return way === "huge" ? factor * limit.huge : limit.largest;
  const whole = numbers.get(site || (limit.site ?? ""));
  if (way === "above") return whole === undefined ? null : whole + unitOf(limit);
  if (whole === undefined || whole <= 0) return way === "whole" ? null : undefined;
  if (way === "whole") return whole;
  if (limit.isDivisible) return SHARE * whole;
  return sure.some((one) => one.site === limit.site) ? undefined : whole;
}

/**
 * Lists the stocks and balances that a request uses.
 * One that the search has lowered on purpose is marked `isUnderTest`, until a later request raises it again.
 */
export function reservesOf(
  position: Position,
  path: readonly { readonly step: Step; readonly to: Position }[],
  { action, way }: Step,
  { sure, possible }: Resources,
): readonly Reserve[] {
  return [...sure, ...possible].flatMap((resource) => {
    const level = levelAt(position, action, resource);
    if (level === undefined) return [];
    // A second customer shares the object's stock with the first customer, but has a separate balance.
    // So a balance that the search lowered for the first customer does not count as lowered for the second.
    const site = way !== "other" || resource.place === action.object?.place ? resource.site : undefined;
    const last = path.findLast(({ step }) => (step.headroom ? step.action === action : step.site === site));
    const isUnderTest = last !== undefined && level.headroom <= (levelAt(last.to, action, resource)?.headroom ?? 0);
    return { resource, level, isSure: sure.includes(resource), isUnderTest };
  });
}
