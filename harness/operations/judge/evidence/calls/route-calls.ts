/** Groups each operation's writing calls by route, together with the fault-free baseline of that route. */
import { grouped } from "../../../../core/grouped.ts";
import { dependencyCallsOf, usualSiteOf } from "../../../../model/run/calls-of.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import {
  type CallSite,
  effectsIfKeyed,
  movesMoney,
  type OutboundCall,
  siteOf,
  standingCalls,
  unitOf,
} from "../../../../model/run/outbound.ts";
import { isServerError, isSuccess } from "../../../../model/run/responses.ts";
import { LOAD_SCENARIO } from "../../../../model/run/scenario.ts";
import { type ReferenceUse, referenceUses } from "../effects/reference-use.ts";
import { oncePerHistory } from "../once.ts";
import { areRepeatsExplained } from "./call-repeats.ts";

export interface RouteCalls {
  readonly use: ReferenceUse;
  readonly calls: readonly [OutboundCall, ...OutboundCall[]];
  readonly effects: readonly OutboundCall[];
  /** The baseline for this route. Undefined if a fault-free operation does not call it. */
  readonly site: CallSite | undefined;
  /** The number of effects per execution. `allowed` is that number times the distinct requests. */
  readonly unit: number;
  readonly allowed: number;
  /** The amount that one execution moves. Undefined if the samples differed or included a repeated call. */
  readonly total: CallSite["total"];
  readonly honoursKeys: boolean;
  /** Even a fault-free operation without retries makes an identical call twice. */
  readonly isAlwaysRepeated: boolean;
  /** There are more effects than allowed, but a fault excuses each repeat. */
  readonly followsFault: boolean;
}

export function routeCallsOf(history: History, reference: string): readonly RouteCalls[] {
  return (history.outbound !== null && byMarker(history).get(reference)) || [];
}

const byMarker = oncePerHistory(
  (history) => new Map(referenceUses(history).map((use) => [use.reference, routesOf(history, use)])),
);

function routesOf(history: History, use: ReferenceUse): readonly RouteCalls[] {
  const all = dependencyCallsOf(history, use.reference);
  const writes = all.filter(({ result }) => result !== "read" && result !== "undeclared");
  const standing = standingCalls(writes, (call) => usualSiteOf(history, call) !== undefined);
  return [...grouped(standing, siteOf).values()].map((calls) => {
    const effects = calls.filter(({ result }) => result === "executed");
    const facts = history.run.dependencies?.[calls[0].dependency];
    const sites = calls.flatMap((call) => usualSiteOf(history, call) ?? []);
    const unit = Math.max(1, ...sites.map((site) => unitOf(site, facts)));
    const allowed = unit * use.requests;
    const site = usualSiteOf(history, calls[0]);
    return {
      use,
      calls,
      effects,
      site,
      unit,
      allowed,
      total: site?.repeats ? undefined : site?.total,
      honoursKeys: facts?.honoursKeys ?? false,
      isAlwaysRepeated: sites.some((site) => unitOf(site, facts) < site.count),
      followsFault: effects.length > allowed && areRepeatsExplained(history, use, effects, allowed),
    };
  });
}

/**
 * The first call that is harmed by sharing its provider key with another operation. Two cases are harmless:
 * - The key is shared on purpose, for example to create a customer once. A fault-free operation then gets a replay too.
 * - The service uses the provider's refusal to reject a second operation. This does not apply to refunds, because a
 *   payment can have several.
 */
export function sharedCallOf(history: History, route: RouteCalls): OutboundCall | undefined {
  const { use, calls, site, honoursKeys } = route;
  if (!honoursKeys || calls.some(({ isGuarded }) => isGuarded)) return undefined;
  return calls.find((call) => {
    if (call.sharedWith === undefined) return false;
    const hasSucceeded = successesAfter(history, use, call).length > 0;
    const hasFailed = use.attempts.some((one) => one.completedAt >= call.at && isServerError(one));
    if (call.result === "mismatch") return call.noun === "refund" || hasSucceeded || hasFailed;
    return call.result === "replayed" && hasSucceeded && (movesMoney(call) || (site?.count ?? 0) > 0);
  });
}

export function successesAfter(history: History, { attempts }: ReferenceUse, call: OutboundCall): readonly Recorded[] {
  return attempts.filter((one) => one.completedAt >= call.at && isSuccess(history, one));
}

/**
 * Whether the repeats reuse the first call's undeclared key. Only the user knows whether the real dependency honours
 * it.
 */
export function dependsOnKey({ effects, allowed }: RouteCalls): boolean {
  return effects.length > allowed && effectsIfKeyed(effects) <= allowed;
}

/**
 * Whether repeated calls on this route are a defect. They may still be harmless if the dependency honours an undeclared
 * key.
 */
export function isRepeatAvoidable({ run }: History, { calls, honoursKeys, followsFault }: RouteCalls): boolean {
  return honoursKeys || run.dependencies?.[calls[0].dependency]?.atMostOnce === true || !followsFault;
}

/** Whether an open question about a provider key keeps this run from passing. */
export function asksAboutKeys({ run, scenario }: History): boolean {
  return run.undecided !== undefined && scenario.id !== LOAD_SCENARIO;
}

/** Whether an unattributed call to this route may belong to this operation. */
export function mayHaveUntiedCall(history: History, reference: string, site: string): boolean {
  // A time window of a load test contains only the attributed calls.
  if (history.scenario.id === LOAD_SCENARIO) return untiedIn(history).markers.has(reference);
  return untiedSitesOf(history, reference).includes(site);
}

export function untiedSitesOf(history: History, reference: string): readonly string[] {
  const { markers, sites } = untiedIn(history);
  return markers.has(reference) ? [...sites] : [];
}

const untiedIn = oncePerHistory(({ outbound }) => ({
  markers: new Set(outbound?.uncertain),
  sites: new Set(outbound?.calls.flatMap((call) => (call.tie === undefined ? siteOf(call) : []))),
}));
