/** Recognizes a fallback: a call fails, and the service finishes the request in another way that it records. */

import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { hasSuccess } from "./right-ends.ts";
import { isPayment } from "./roles/calls.ts";
import { amountSentBy, isOtherQuantity } from "./roles/quantities.ts";
import { roleOf } from "./roles/roles.ts";
import type { Comparison } from "./violation.ts";

/**
 * Says what the target file makes of the trial's fallback: its call is `optional`, or the question is `open`.
 * Undefined if the trial shows no fallback, loses or doubles an amount, or has failed a `required` call.
 */
export function fallbackIn({ group, trial, clean, differences }: Comparison): "optional" | "open" | undefined {
  const { id, place = "", form } = trial.fault ?? {};
  const { callRules } = group.facts;
  const isAtCall = id === "call-failed" || (id === "reply-lost" && /^[A-Z]+ /.test(place));
  if (!isAtCall || form === "decline" || trial.end.isInJob || !hasSuccess(trial)) return undefined;
  if (callRules === undefined || callRules.required.includes(place)) return undefined;
  const effects = differences.filter((one) => !roleOf(group, one));
  const calls = effects.filter(({ change }) => change.kind === "call");
  const amountsOf = (side: string) =>
    calls.flatMap((one) => (one.side === side && isPayment(group, one) ? amountSentBy(group, one.change) : []));
  // A second provider may take the place of the first, for the same amount.
  if (String(amountsOf("missing")) !== String(amountsOf("extra"))) return undefined;
  const isFailedPayment = clean.end.changes.some(
    (change) => change.place === place && isPayment(group, { change, side: "extra" }),
  );
  if (isFailedPayment && amountsOf("extra").length === 0) return undefined;
  const isHarmless = (one: StateDifference): boolean => {
    if (one.side === "other") return one.actual !== one.change.was?.[one.column] && !isOtherQuantity(group, one);
    if (one.side === "missing") return one.change.place === place;
    const isUnusual = clean.end.changes.every((change) => change.place !== one.change.place);
    return isUnusual && one.change.kind !== "delete";
  };
  if (!effects.every(isHarmless)) return undefined;
  if (callRules.optional.includes(place)) return "optional";
  // A swallowed error leaves only gaps. A fallback also writes something in their place.
  return effects.some((one) => one.side === "extra" || (one.side === "other" && one.actual !== null))
    ? "open"
    : undefined;
}

export function fallbackChoices(group: RouteGroup, { fault }: RouteTrial): Question["choices"] {
  const place = fault?.place ?? "";
  return [
    { when: "if this fallback is intended", line: callRuleLine(group, place, "optional") },
    { when: "if the request must not succeed without that call", line: callRuleLine(group, place, "required") },
  ];
}

/** The line of a target file that adds a call to those of its dependency with this rule. */
export function callRuleLine({ facts }: RouteGroup, place: string, rule: "optional" | "required"): string {
  const { dependency, route } = routeAt(place);
  const listed = facts.callRules[rule].map(routeAt).filter((one) => one.dependency === dependency);
  return `dependencies.${dependency}.${rule}: ${JSON.stringify([...listed.map((one) => one.route), route])}`;
}
