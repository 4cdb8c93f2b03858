/** The writing calls of each operation by route, beside what a fault-free operation does there. */
import { grouped } from "../../../core/grouped.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import {
  type CallSite,
  effectsIfKeyed,
  movesMoney,
  type OutboundCall,
  siteOf,
  standingCalls,
  unitOf,
} from "../../../model/run/outbound.ts";
import { LOAD_SCENARIO } from "../../../model/run/scenario.ts";
import { type ReferenceUse, referenceUses } from "../effects/reference-use.ts";
import { oncePerHistory } from "../once.ts";
import { isServerError, isSuccess } from "../responses/responses.ts";
import { areRepeatsExplained } from "./call-repeats.ts";
import { dependencyCallsOf, usualSiteOf } from "./calls-of.ts";

export interface RouteCalls {
  readonly use: ReferenceUse;
  readonly calls: readonly [OutboundCall, ...OutboundCall[]];
  readonly effects: readonly OutboundCall[];
  /** Undefined: a fault-free operation does not call this route. */
  readonly site: CallSite | undefined;
  /** The effects of one execution, and those of one execution for each request. */
  readonly unit: number;
  readonly allowed: number;
  /** The money of one execution. Undefined: the samples did not agree, or what they moved includes a repeat. */
  readonly total: CallSite["total"];
  readonly honoursKeys: boolean;
  /** Even a fault-free operation without retries makes an identical call twice. */
  readonly isAlwaysRepeated: boolean;
  /** It has more effects than are allowed, and a fault explains each repeat. */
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
 * The first call that suffers from the provider key of another operation. Operations may share a key on purpose, for
 * example to create their customer once. Then a fault-free one gets a replay too. And a service may refuse a second
 * operation by its provider's refusal, but a payment can have several refunds.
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

/** Its repeats had the key of the first call, and only the owner knows whether the real dependency honours that key. */
export function dependsOnKey({ effects, allowed }: RouteCalls): boolean {
  return effects.length > allowed && effectsIfKeyed(effects) <= allowed;
}

/** Its repeats are a defect, unless the dependency honours a key that the target file does not declare. */
export function isRepeatAvoidable({ run }: History, { calls, honoursKeys, followsFault }: RouteCalls): boolean {
  return honoursKeys || run.dependencies?.[calls[0].dependency]?.atMostOnce === true || !followsFault;
}

/** An open question about a key keeps this run from passing. */
export function asksAboutKeys({ run, scenario }: History): boolean {
  return run.undecided !== undefined && scenario.id !== LOAD_SCENARIO;
}

/** A call to this route that has no tie may be one of this operation. */
export function mayHaveUntiedCall(history: History, reference: string, site: string): boolean {
  // The window of a load has only the calls with a tie.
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
