/** Finds calls that took effect at a dependency, although the service refused the client's request. */

import { dependencyCallsOf, usualSiteOf } from "../../../../model/run/calls-of.ts";
import type { History } from "../../../../model/run/history.ts";
import { movesMoney, type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";
import { acceptanceByReference } from "../effects/acceptance.ts";
import type { ReferenceUse } from "../effects/reference-use.ts";
import { faultReach } from "../excuses/fault-reach.ts";
import { oncePerHistory } from "../once.ts";
import { plainOperations } from "../responses/final-refusal.ts";
import { wasDeclined } from "./declines.ts";
import { type RouteCalls, routeCallsOf } from "./route-calls.ts";

export interface RefusedCall {
  readonly call: OutboundCall;
  /**
   * `question`: only the user knows whether the call is part of the operation. `excused`: a correct service may make
   * the call despite the refusal.
   */
  readonly weight: "proof" | "question" | "excused";
}

/** Returns one call for each route that a fault-free operation also calls. */
export function refusedCallsOf(history: History, use: ReferenceUse): readonly RefusedCall[] {
  const { allowed, rejections = [] } = acceptanceByReference(history).get(use.reference) ?? {};
  if (allowed !== 0 || rejections.length === 0) return [];
  return routeCallsOf(history, use.reference).flatMap((route) => {
    const call = route.effects.findLast((one) => isAsInSuccess(route, one));
    return call === undefined ? [] : { call, weight: weightOf(history, route, call) };
  });
}

/**
 * Whether a successful operation makes the same call. Compares payloads, because a failure mail uses the same route as
 * a receipt.
 */
function isAsInSuccess({ site }: RouteCalls, { likeness, cut }: OutboundCall): boolean {
  if (!site?.count) return false;
  return cut === "after" || likeness === undefined || site.payloads === undefined || likeness in site.payloads;
}

function weightOf(history: History, { use, site }: RouteCalls, call: OutboundCall): RefusedCall["weight"] {
  // Excuses message receivers, because the sender delivers again after any refusal.
  if (history.run.isReceiver || !plainUses(history).has(use) || mayBeUndone(history, use, call)) return "excused";
  if (movesMoney(call)) return "proof";
  if (site?.isRequired === false || wasDeclined(history, use.reference) || !hasMetFault(history, use)) return "excused";
  if (site?.isRequired) return "proof";
  if (preparesPayment(history, call)) return "excused";
  return call.cut === "after" ? "proof" : "question";
}

const plainUses = oncePerHistory((history) => new Set(plainOperations(history)));

/**
 * Whether a later call to the same dependency may undo this one. That call must be unattributed, or one that no
 * successful operation makes.
 */
function mayBeUndone(history: History, { reference }: ReferenceUse, call: OutboundCall): boolean {
  const follows = (one: OutboundCall): boolean =>
    one.dependency === call.dependency && one.at > call.at && one.result === "executed";
  if (dependencyCallsOf(history, reference).some((one) => follows(one) && !usualSiteOf(history, one))) return true;
  const { uncertain = [], calls = [] } = history.outbound ?? {};
  // A time window of a load test contains only the attributed calls.
  const untied = uncertain.includes(reference) ? calls.filter(({ tie }) => tie === undefined) : null;
  return untied !== null && (untied.length === 0 || untied.some(follows));
}

/** Whether a fault affected the operation. If not, the call may be the check that caused the refusal. */
function hasMetFault(history: History, { reference, attempts }: ReferenceUse): boolean {
  return (
    dependencyCallsOf(history, reference).some(({ cut }) => cut !== undefined) ||
    attempts.some((one) => faultReach(history).lastTouching(one) !== null)
  );
}

/** Whether the call normally precedes the payment, such as creating a customer before the charge. */
function preparesPayment(history: History, call: OutboundCall): boolean {
  const sites = history.outbound?.footprints[call.tie?.endpoint ?? ""] ?? [];
  return sites.findIndex(movesMoney) > sites.findIndex((site) => siteOf(site) === siteOf(call));
}
