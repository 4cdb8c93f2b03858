/** Builds the questions for the user about calls to dependencies. */

import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { Question } from "../../../model/run/footprint.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import {
  type DependencyFacts,
  dependencyLine,
  hasOpenRepeats,
  mayBeSafe,
  movesMoney,
  type Outbound,
  type OutboundCall,
  PROCESSOR,
  type Route,
  routeListLine,
  safeLine,
  siteOf,
} from "../../../model/run/outbound.ts";
import { keyQuestion } from "../evidence/calls/key-question.ts";
import { refusedCallsOf } from "../evidence/calls/refused-calls.ts";
import { lackedByOthers, type Moved, unequalCallsIn } from "../evidence/calls/unequal-calls.ts";
import { type UntiedCalls, untiedCalls } from "../evidence/calls/untied-calls.ts";
import { referenceUses } from "../evidence/effects/reference-use.ts";
import { callFindings } from "./call-findings.ts";
import { entryOf } from "./ledger.ts";
import { markerChoices } from "./marker-choices.ts";

export const HOW_TO_TIE = "To match them, put ${operation} into a request field that the service copies into this call";

export function callQuestions(history: RunHistory): readonly (Question & { readonly isOfUntied?: true })[] {
  const { run, scenarios } = history;
  if (run === null || (run.dependencies === undefined && !run.books.downstream)) return [];
  const environments = [...new Set(scenarios.flatMap(({ outbound }) => outbound ?? []))];
  const unequal = scenarios.map((one) => ({ refused: openRefusalsIn(one), ...unequalCallsIn(one) }));
  const untied = untiedCalls(scenarios);
  const dependsOnKey = ({ count, distinct, may }: UntiedCalls): boolean => count > may && distinct <= may;
  return [
    ...unbalanced(
      history,
      untied.filter((one) => !dependsOnKey(one)),
    ).map((one) => ({ ...one, isOfUntied: true as const })),
    ...identical(run.dependencies ?? {}, environments),
    ...onlyInSamples(scenarios, environments),
    ...skipped([...unequal.flatMap(({ skipped }) => skipped), ...lackedByOthers(unequal)], run.dependencies ?? {}),
    ...refused(unequal.flatMap((one) => one.refused)),
    ...resent(
      unequal.flatMap((one) => one.resent),
      untied.filter(dependsOnKey).map(({ call }) => call),
    ),
    ...otherAmounts(unequal.flatMap(({ moved }) => moved)),
  ];
}

/** Asks about unattributed calls if there are too many or too few, or very many without a known limit. */
function unbalanced(history: RunHistory, untied: readonly UntiedCalls[]): readonly Question[] {
  const found = untied.filter(
    ({ count, may, must, outnumbered }) => count > may || count < must || outnumbered !== null,
  );
  return [...grouped(found, ({ call }) => siteOf(call))].map(([name, [{ call, count, may, must, outnumbered }]]) => {
    const isTooFew = count < must;
    const bound = isTooFew ? `expected at least ${must}` : `expected at most ${may}`;
    const why = outnumbered === null ? bound : `after only ${counted(outnumbered, "operation")}`;
    return {
      name,
      harms: [isTooFew ? "lost" : "twice"],
      message: `cannot tell which request sent each call to ${name}: found ${counted(count, "call")}, ${why}. ${HOW_TO_TIE}`,
      choices: [...markerChoices(history, call), ...(isTooFew ? [optionalChoice(call)] : safeChoices(call))],
    };
  });
}

/**
 * Asks about identical calls within one request. Only the user knows whether a second mail does harm, or whether an
 * unknown API moves money.
 */
function identical(facts: Readonly<Record<string, DependencyFacts>>, environments: readonly Outbound[]): Question[] {
  const sites = environments.flatMap(({ footprints }) => Object.values(footprints).flat());
  const open = sites.filter((site) => hasOpenRepeats(site, facts[site.dependency]));
  return [...grouped(open, siteOf).values()].map(([site]) => ({
    name: siteOf(site),
    harms: ["twice"],
    message: `one request without a fault repeats an identical call to ${siteOf(site)}`,
    choices: [
      { when: "if it must happen once", line: dependencyLine(site.dependency, "atMostOnce: true") },
      safeChoices(site)[0] ?? {
        when: "if it may happen twice",
        line: dependencyLine(site.dependency, "atMostOnce: false"),
      },
    ],
  }));
}

/**
 * Asks about a duplicate payment that occurred only in a sample request. No scenario judges the samples, and such a
 * race must not pass.
 */
function onlyInSamples(scenarios: readonly History[], environments: readonly Outbound[]): readonly Question[] {
  const sites = environments.flatMap(({ footprints }) => Object.values(footprints).flat());
  const repeated = sites.filter((site) => site.repeats && site.isNamed && movesMoney(site));
  const isFoundAt = (name: string, history: History): boolean => {
    const { findings } = callFindings(history);
    history.putAway();
    return findings.some(({ kind, calls }) => kind === "twice" && siteOf(calls[0]) === name);
  };
  return [...grouped(repeated, siteOf)]
    .filter(([name]) => !scenarios.some((history) => isFoundAt(name, history)))
    .map(([name, [{ noun }]]) => ({
      name,
      harms: ["twice"],
      message: `one request before the scenarios made an identical ${noun} twice with ${name}, and no scenario met that again. Look for a race between two workers, or run with more operations`,
      choices: [],
    }));
}

/** Asks about missing calls. `sites` lists a route once for each operation that lacks its call. */
function skipped(
  sites: readonly (Route & { readonly noun: string })[],
  facts: Readonly<Record<string, DependencyFacts>>,
): readonly Question[] {
  return [...grouped(sites, siteOf).values()].map(([site, ...more]) => ({
    name: siteOf(site),
    harms: ["lost"],
    message: `${counted(more.length + 1, "operation")} succeeded without the ${site.noun} that a fault-free one makes with ${siteOf(site)}`,
    choices: [...neededChoices(site), ...crashChoices(site, facts[site.dependency])],
  }));
}

function openRefusalsIn(history: History): readonly OutboundCall[] {
  if (history.outbound === null || history.run.isRelated) return [];
  return referenceUses(history).flatMap((use) =>
    refusedCallsOf(history, use).flatMap(({ call, weight }) =>
      weight === "question" && entryOf(history, use.reference)?.harms.length === 0 ? call : [],
    ),
  );
}

function refused(calls: readonly OutboundCall[]): readonly Question[] {
  return [...grouped(calls, siteOf)].map(([name, same]) => ({
    name,
    harms: ["wrong-answer"],
    message: `${counted(same.length, "operation")} reported a final failure after ${name} had executed the call`,
    choices: [
      { when: "if the call is an effect of the operation", line: routeListLine("required", same[0]) },
      { when: "if a failed operation may leave it", line: routeListLine("optional", same[0]) },
    ],
  }));
}

function crashChoices(
  site: Route & { readonly noun: string },
  facts: DependencyFacts | undefined,
): Question["choices"] {
  if (facts === undefined || facts.atMostOnce || !mayBeSafe(site)) return [];
  return [{ when: "if only a fault may lose it", line: dependencyLine(site.dependency, "atMostOnce: true") }];
}

/**
 * Asks about calls that were repeated with an undeclared key. `tied` has one call per operation, and `untied` has one
 * per route with unattributed repeats.
 */
function resent(tied: readonly OutboundCall[], untied: readonly OutboundCall[]): readonly Question[] {
  const whoAt = (call: OutboundCall): string => {
    const count = tied.filter((one) => siteOf(one) === siteOf(call)).length;
    return count === 0 ? "the service" : counted(count, "operation");
  };
  return [...grouped([...tied, ...untied], siteOf).values()].map(([call]) => keyQuestion(whoAt(call), call));
}

function otherAmounts(moved: readonly Moved[]): readonly Question[] {
  return [...grouped(moved, ({ endpoint, call }) => `${endpoint} ${siteOf(call)}`).values()].flatMap((same) => {
    const [{ call }] = same;
    const [one, other] = new Set(same.map(({ total }) => total));
    if (other === undefined) return [];
    const choice = { when: "if their amounts may differ", line: routeListLine("varyingAmounts", call) };
    return {
      name: siteOf(call),
      harms: ["twice", "lost"],
      message: `equal requests moved different amounts with ${siteOf(call)}, such as ${one} and ${other}`,
      choices: call.dependency === PROCESSOR ? [] : [choice],
    };
  });
}

export function neededChoices(site: Route): Question["choices"] {
  return [{ when: "if a success needs it", line: routeListLine("required", site) }, optionalChoice(site)];
}

function optionalChoice(site: Route): Question["choices"][number] {
  return { when: "if only some operations make this call, or make it later", line: routeListLine("optional", site) };
}

export function safeChoices(call: Route & { readonly noun: string }): Question["choices"] {
  return mayBeSafe(call) ? [{ when: "if this call is safe to repeat", line: safeLine(call) }] : [];
}
