/**
 * Lists the dependency routes at which the self-check can plant a defect: those that a fault-free operation writes to.
 */
import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import { allExcused, type Place, type Victim } from "../../../model/judging/place.ts";
import { callsOf } from "../../../model/run/calls-of.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { type CallSite, type OutboundCall, overwrites, PROCESSOR, siteOf } from "../../../model/run/outbound.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { wasDeclined } from "../evidence/calls/declines.ts";
import { untiedSitesOf } from "../evidence/calls/route-calls.ts";
import { equalOperations } from "../evidence/effects/equal-operations.ts";
import { rememberedReferences } from "../evidence/effects/reference-use.ts";
import { faultsNear } from "../evidence/effects/work-doubt.ts";
import { neededChoices, safeChoices } from "../ledger/call-questions.ts";
import { markerChoices } from "../ledger/marker-choices.ts";
import { type CallVictim, withPlantedCalls } from "./planted-calls.ts";

interface Candidate extends CallVictim {
  readonly operation: string;
  readonly calls: readonly OutboundCall[];
  /** The routes at which an unattributed call may belong to this operation. */
  readonly untied: readonly string[];
}

export function callPlaces(recorded: RunHistory): readonly Place[] {
  const { run, scenarios } = recorded;
  if (run === null || run.isRelated || (run.dependencies === undefined && !run.books.downstream)) return [];
  const candidates = scenarios.flatMap(candidatesIn);
  return Object.keys(run.endpoints).flatMap((operation) => {
    const own = candidates.filter((one) => one.operation === operation);
    const calls = own.flatMap((one) => one.calls);
    const sampled = scenarios.flatMap(({ outbound }) => outbound?.footprints[operation] ?? []);
    const charge = calls.find(({ dependency, result }) => dependency === PROCESSOR && result === "executed");
    const sites = [...(charge ? [{ ...charge, count: 1, isAwaited: true, isNamed: true }] : []), ...sampled];
    const written = grouped(
      sites.filter(({ count }) => count > 0),
      siteOf,
    );
    // The history does not distinguish a route listed in `safe` from one that the preset knows to be safe.
    const safe = calls.filter(({ result, route }) => result === "read" && !/^(GET|HEAD|OPTIONS) /.test(route));
    return [
      ...[...written.values()].map(([site]) => placeOf(recorded, operation, site, own)),
      ...[...new Set(safe.map(siteOf))].flatMap((name) => (written.has(name) ? [] : safePlace(operation, name))),
    ];
  });
}

function placeOf(recorded: RunHistory, operation: string, site: CallSite, candidates: readonly Candidate[]): Place {
  const name = siteOf(site);
  const isEffect = (call: OutboundCall): boolean => call.result === "executed" && siteOf(call) === name;
  const tied = candidates.filter(({ calls }) => calls.filter(isEffect).length === site.count);
  const hasNoTies = !site.isNamed && (!site.isAwaited || tied.length === 0);
  const untied = candidates.filter(
    (one) => !one.calls.some(isEffect) && (!site.isAwaited || one.untied.includes(name)),
  );
  const victims = hasNoTies ? [...tied, ...untied] : tied;
  const isOptional = site.isRequired === false;
  const markers = hasNoTies ? markerChoices(recorded, site) : [];
  // Does not suggest `required` for a call that is already required. Only a marker can make its loss visible.
  const needed = markers.length > 0 && site.due !== undefined ? [] : neededChoices(site);
  return {
    operation,
    name,
    amount: counted(site.count, site.noun),
    excuses: {
      ...(tied.some(({ calls }) => calls.filter(isEffect).every(overwrites)) && { second: "a repeat replaces it" }),
      ...(isOptional && { missing: "optional by the file" }),
      ...((isOptional || site.hasVaryingAmounts) && { "wrong-amount": "its amount may vary by the file" }),
    },
    choices: site.dependency === PROCESSOR ? [] : [...markers, ...needed, ...safeChoices(site)],
    victims,
    isShared: hasNoTies,
    plant(defect, chosen) {
      const isChosen = (one: Victim): boolean =>
        chosen.some(({ scenario, reference }) => scenario === one.scenario && reference === one.reference);
      return withPlantedCalls(recorded, name, defect, victims.filter(isChosen));
    },
  };
}

function safePlace(operation: string, name: string): Place {
  const excuses = allExcused("safe to repeat, so not counted");
  return { operation, name, excuses, choices: [], victims: [], plant: () => null };
}

function candidatesIn(history: History, scenario: number): readonly Candidate[] {
  if (!history.calls.known) return [];
  const candidates = rememberedReferences(history).flatMap(({ reference, attempts }) => {
    const witness = equalOperations(history).get(reference);
    if (witness === undefined || wasDeclined(history, reference)) return [];
    const hasFault = history.faults.length + faultsNear(history, attempts).length > 0;
    return {
      scenario,
      reference,
      operation: witness.attempt.endpoint,
      isRetried: attempts.length > 1,
      isDisturbed: hasFault || !attempts.some((one) => isSuccess(history, one)),
      beganAt: attempts[0]?.invokedAt ?? 0,
      calls: callsOf(history, reference),
      untied: untiedSitesOf(history, reference),
    };
  });
  history.putAway();
  return candidates;
}
