/** What the calls to dependencies leave undecided. */

import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import {
  type DependencyFacts,
  dependencyLine,
  mayBeSafe,
  type Outbound,
  type Route,
  routeListLine,
  safeLine,
  siteOf,
} from "../../model/run/outbound.ts";
import { missingCalls } from "../evidence/missing-calls.ts";
import { missingLateCalls } from "../evidence/missing-late-calls.ts";
import { untiedCalls } from "../evidence/untied-calls.ts";

export const HOW_TO_TIE = "To match them, put ${operation} into a request field that the service copies into this call";

export function callQuestions({ run, scenarios }: RunHistory): readonly Question[] {
  if (run?.dependencies === undefined) return [];
  const environments = [...new Set(scenarios.flatMap(({ outbound }) => outbound ?? []))];
  return [...unbalanced(scenarios), ...identical(run.dependencies, environments), ...skipped(scenarios)];
}

function unbalanced(scenarios: readonly History[]): readonly Question[] {
  const found = untiedCalls(scenarios).filter(({ count, may, must }) => count > may || count < must);
  return [...grouped(found, ({ call }) => siteOf(call)).values()].map(([{ call, count, may, must }]) => ({
    name: siteOf(call),
    harms: [count > may ? "twice" : "lost"],
    message: `${siteOf(call)} executed ${counted(count, "call")} that could not be matched to an operation, expected ${count > may ? `at most ${may}` : `at least ${must}`}. ${HOW_TO_TIE}`,
    choices: safeChoices(call),
  }));
}

/** Only the owner knows whether a call to an API without a preset moves money. */
function identical(facts: Readonly<Record<string, DependencyFacts>>, environments: readonly Outbound[]): Question[] {
  const sites = environments.flatMap(({ footprints }) => Object.values(footprints).flat());
  const open = sites.filter((site) => site.repeats && mayBeSafe(site) && !facts[site.dependency]?.atMostOnce);
  return [...grouped(open, siteOf).values()].map(([site]) => ({
    name: siteOf(site),
    harms: ["twice"],
    message: `one request without a fault repeats an identical call to ${siteOf(site)}`,
    choices: [
      { when: "if it must happen once", line: dependencyLine(site.dependency, "atMostOnce: true") },
      ...safeChoices(site),
    ],
  }));
}

/** A service may record that a second payment has failed, and make it later. Only the owner knows. */
function skipped(scenarios: readonly History[]): readonly Question[] {
  const sites = scenarios.flatMap((history) => {
    const missing = [...missingCalls(history).values()].flat();
    const late = missingLateCalls(history).flatMap(({ site, absence }) => (absence === "maybe-optional" ? site : []));
    history.putAway();
    return [...missing.filter(({ isRequired }) => isRequired === undefined), ...late];
  });
  return [...grouped(sites, siteOf).values()].map(([site, ...more]) => {
    return {
      name: siteOf(site),
      harms: ["lost"],
      message: `${counted(more.length + 1, "operation")} succeeded without the ${site.noun} that a fault-free one makes with ${siteOf(site)}`,
      choices: [
        { when: "if a success needs it", line: routeListLine("required", site) },
        { when: "if the service makes this call later", line: routeListLine("optional", site) },
      ],
    };
  });
}

export function safeChoices(call: Route & { readonly noun: string }): Question["choices"] {
  return mayBeSafe(call) ? [{ when: "if this call is safe to repeat", line: safeLine(call) }] : [];
}
