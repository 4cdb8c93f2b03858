/**
 * Counts the writing calls that cannot be attributed to an operation. Their total per route still has bounds: a maximum
 * from all operations of the environment, and a minimum from the acknowledged ones.
 */
import { grouped } from "../../../../core/grouped.ts";
import type { Share } from "../../../../model/run/footprint.ts";
import type { History } from "../../../../model/run/history.ts";
import {
  type CallSite,
  effectsIfKeyed,
  mayBeRequired,
  movesMoney,
  type Outbound,
  type OutboundCall,
  overwrites,
  siteOf,
  standingCalls,
  unitOf,
} from "../../../../model/run/outbound.ts";
import { BACKGROUND_CALLS_MAX } from "../../../../model/run/tolerances.ts";
import { acceptanceByReference } from "../effects/acceptance.ts";
import { acknowledgementsByReference } from "../effects/acknowledgement.ts";
import { referenceUses } from "../effects/reference-use.ts";

/** The unattributed calls of one environment to one route. */
export interface UntiedCalls {
  readonly call: OutboundCall;
  /** The number of unattributed calls that took effect. */
  readonly count: number;
  /** How many would take effect if the dependency honoured a key that the target file does not declare. */
  readonly distinct: number;
  /** The allowed maximum of unattributed calls. Infinity if there is no known limit. */
  readonly may: number;
  /** The required minimum of unattributed calls. */
  readonly must: number;
  /**
   * The number of operations, set if the calls outnumber them on a route that no sample called. A heartbeat is rarely
   * that frequent.
   */
  readonly outnumbered: number | null;
}

export function untiedCalls(scenarios: readonly History[]): readonly UntiedCalls[] {
  return [...grouped(scenarios, ({ outbound }) => outbound)].flatMap(([outbound, histories]) => {
    if (outbound === null) return [];
    const usual = new Set(Object.values(outbound.footprints).flat().map(siteOf));
    const operations = Object.values(outbound.markers ?? { all: Infinity }).reduce((sum, one) => sum + one, 0);
    const standing = standingCalls(outbound.calls, (call) => usual.has(siteOf(call)));
    return [...grouped(standing, siteOf).values()].flatMap((calls) => {
      const untied = calls.filter(({ tie, result }) => tie === undefined && result === "executed");
      const [call] = untied;
      const distinct = effectsIfKeyed(untied);
      if (call === undefined) return [];
      const isUnexplained = !usual.has(siteOf(call)) && untied.length > Math.max(operations, BACKGROUND_CALLS_MAX);
      const outnumbered = isUnexplained ? operations : null;
      return { call, count: untied.length, distinct, outnumbered, ...boundsOf(histories, outbound, call, calls) };
    });
  });
}

/** The bounds on unattributed calls for one time window of a load test, whose history has only the attributed calls. */
export function callShares(history: History): readonly Share[] {
  const { outbound, run } = history;
  if (outbound === null) return [];
  const sites = grouped(Object.values(outbound.footprints).flat(), siteOf);
  const standing = standingCalls(outbound.calls, (call) => sites.has(siteOf(call)));
  return [...sites].map(([name, all]) => {
    const [site] = all;
    const calls = standing.filter((call) => siteOf(call) === name);
    const unit = Math.max(1, ...all.map((one) => unitOf(one, run.dependencies?.[site.dependency])));
    const isLate = all.every(({ due, isNamed, isRequired }) => due !== undefined && !isNamed && isRequired !== false);
    const isCertain = isLate && outbound.late?.isSettled === true && history.faults.length === 0;
    const proves = { twice: true, lost: isCertain || all.every((one) => one.isAwaited && mayBeRequired(one)) };
    return {
      id: name,
      name,
      site: null,
      isCounted: false,
      unit,
      isMain: false,
      isTied: false,
      isNamed: all.every((one) => one.isNamed),
      proves,
      ...boundsOf([history], outbound, site, calls, isLate),
    };
  });
}

function boundsOf(
  histories: readonly [History, ...History[]],
  { footprints, markers }: Outbound,
  route: CallSite | OutboundCall,
  calls: readonly OutboundCall[],
  isDue = false,
): Pick<UntiedCalls, "may" | "must"> {
  const facts = histories[0].run.dependencies?.[route.dependency];
  const sites = new Map<string, CallSite>();
  for (const [endpoint, all] of Object.entries(footprints))
    for (const site of all) if (siteOf(site) === siteOf(route)) sites.set(endpoint, site);
  // Sets no bounds if no fault-free operation calls this route, because the calls may come from background work.
  if (sites.size === 0) return { may: Infinity, must: 0 };
  const unitAt = (endpoint: string): number => {
    const site = sites.get(endpoint);
    return site === undefined ? 0 : unitOf(site, facts);
  };
  const dueAt = (endpoint: string): number => Math.min(unitAt(endpoint), sites.get(endpoint)?.due ?? Infinity);
  const byMarker = grouped(calls, ({ tie }) => tie?.reference);
  const tied = (marker: string | undefined, ...results: string[]): number =>
    byMarker.get(marker)?.filter(({ result }) => results.includes(result)).length ?? 0;
  const elsewhere = new Map(Object.entries(markers ?? {}));
  const isBestEffort = !isDue && [...sites.values()].every((site) => !site.isRequired && !movesMoney(site));
  let [may, must] = [0, 0];
  for (const history of histories) {
    for (const { reference, attempts, requests } of referenceUses(history)) {
      const endpoints = [...new Set(attempts.map(({ attempt }) => attempt.endpoint))];
      for (const endpoint of endpoints) elsewhere.set(endpoint, (elsewhere.get(endpoint) ?? 0) - 1);
      const units = endpoints.map(unitAt);
      const executions = acceptanceByReference(history).get(reference)?.allowed ?? requests;
      const acknowledged = acknowledgementsByReference(history).get(reference)?.witnesses.length ?? 0;
      may += Math.max(0, executions * Math.max(...units) - tied(reference, "executed"));
      // Requires no minimum after a fault, because the service may then drop a call that moves no money.
      if (isBestEffort && history.faults.length > 0) continue;
      must += Math.max(0, acknowledged * Math.min(...endpoints.map(dueAt)) - tied(reference, "executed", "declined"));
    }
    history.putAway();
  }
  // Allows for the calls of the sample requests, which are in no scenario's history.
  for (const [endpoint, count] of elsewhere) may += Math.max(0, count) * unitAt(endpoint);
  const mayRepeat = !facts?.honoursKeys && !facts?.atMostOnce && histories.some(({ faults }) => faults.length > 0);
  // Outside load tests, `missingLateCalls` checks the routes that have `due`.
  const isNeeded = (site: CallSite): boolean =>
    site.due === undefined && (site.isRequired ?? (site.isAwaited || movesMoney(site)));
  const isRequired = isDue || [...sites.values()].every(isNeeded);
  return {
    may: markers === undefined || mayRepeat || overwrites(route) ? Infinity : may,
    must: isRequired ? Math.max(0, must - tied(undefined, "declined")) : 0,
  };
}
