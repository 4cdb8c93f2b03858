/** Finds equal operations that made different calls, where the sample requests do not show which is correct. */

import { callsOf } from "../../../../model/run/calls-of.ts";
import type { History } from "../../../../model/run/history.ts";
import {
  type CallSite,
  movesMoney,
  type OutboundCall,
  PROCESSOR,
  siteOf,
  totalOfCalls,
  totalText,
} from "../../../../model/run/outbound.ts";
import { equalOperations } from "../effects/equal-operations.ts";
import { referenceUses } from "../effects/reference-use.ts";
import { faultsNear } from "../effects/work-doubt.ts";
import { wasDeclined } from "./declines.ts";
import { missingCalls } from "./missing-calls.ts";
import { missingLateCalls } from "./missing-late-calls.ts";
import { asksAboutKeys, dependsOnKey, routeCallsOf, untiedSitesOf } from "./route-calls.ts";

/** The money that one operation moved at one route. */
export interface Moved {
  readonly endpoint: string;
  readonly call: OutboundCall;
  readonly total: string;
}

/** An operation that no fault affected. `unusual` has one of its calls for each route that no sample request called. */
interface Undisturbed {
  readonly endpoint: string;
  readonly unusual: readonly OutboundCall[];
  /** The routes outside the samples that this operation called, or may have called. */
  readonly known: readonly string[];
}

export interface UnequalCalls {
  /** The routes of the samples that an operation did not call and may not need. One entry per operation and route. */
  readonly skipped: readonly CallSite[];
  /** The calls that were repeated with a key which the dependency may honour. One entry per operation and route. */
  readonly resent: readonly OutboundCall[];
  readonly moved: readonly Moved[];
  readonly undisturbed: readonly Undisturbed[];
}

export function unequalCallsIn(history: History): UnequalCalls {
  const missing = [...missingCalls(history), ...missingLateCalls(history)];
  const equal = [...equalOperations(history)].filter(([reference]) => !wasDeclined(history, reference));
  const found = {
    skipped: missing.flatMap(({ site, absence }) => (absence === "maybe-optional" ? site : [])),
    resent: referenceUses(history).flatMap(({ reference }) =>
      routeCallsOf(history, reference).flatMap((route) =>
        asksAboutKeys(history) && dependsOnKey(route) ? route.calls[0] : [],
      ),
    ),
    moved: equal.flatMap(([reference, { attempt }]) => movedBy(history, reference, attempt.endpoint)),
    undisturbed: equal.flatMap(([reference, witness]) => {
      if (history.outbound === null || history.faults.length + faultsNear(history, [witness]).length > 0) return [];
      const routes = routeCallsOf(history, reference).filter(({ site }) => site === undefined);
      const called = routes.map(({ calls }) => siteOf(calls[0]));
      const untied = untiedSitesOf(history, reference);
      return {
        endpoint: witness.attempt.endpoint,
        unusual: routes.flatMap(({ effects }) => effects.slice(0, 1)),
        known: [...called, ...untied],
      };
    }),
  };
  history.putAway();
  return found;
}

/**
 * Finds calls outside the samples that only some equal operations made. Returns one entry per operation that lacks the
 * call.
 */
export function lackedByOthers(scenarios: readonly UnequalCalls[]): readonly OutboundCall[] {
  const all = scenarios.flatMap(({ undisturbed }) => undisturbed);
  const made = new Map(
    all.flatMap(({ endpoint, unusual }) => unusual.map((call) => [`${endpoint} ${siteOf(call)}`, { endpoint, call }])),
  );
  return [...made.values()].flatMap(({ endpoint, call }) =>
    all.flatMap((one) => (one.endpoint === endpoint && !one.known.includes(siteOf(call)) ? call : [])),
  );
}

/**
 * The money that an operation moved on each route. Leaves a wrong number of calls, and an amount that contradicts this
 * user's samples, to the ledger.
 */
function movedBy(history: History, reference: string, endpoint: string): readonly Moved[] {
  const caller = equalOperations(history).get(reference)?.attempt.caller;
  const routes = routeCallsOf(history, reference).flatMap(({ site, effects, unit, total }) => {
    if (site === undefined || !movesMoney(site) || site.isRequired === false || site.hasVaryingAmounts) return [];
    if (effects.length !== unit) return [];
    return [{ effects, total: total !== undefined && total.caller === caller ? total : totalOfCalls(effects) }];
  });
  const charges = callsOf(history, reference).filter(
    ({ dependency, result }) => dependency === PROCESSOR && result === "executed",
  );
  const ofProcessor = charges.length === 1 ? [{ effects: charges, total: totalOfCalls(charges) }] : [];
  return [...routes, ...ofProcessor].flatMap(({ effects: [call], total }) =>
    call === undefined || total === null ? [] : { endpoint, call, total: totalText(total) },
  );
}
