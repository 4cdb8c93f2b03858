/** Lists the dependencies that a run watched, and warns where their calls are too weak as evidence for a verdict. */

import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import {
  dependencyLine,
  hostLine,
  keyLines,
  keyOf,
  mayBeSafe,
  type Outbound,
  type OutboundCall,
  type Route,
  routeLine,
  siteOf,
  unmodelledText,
} from "../../../model/run/outbound.ts";
import { uncalledText } from "../../../report/remarks/uncalled.ts";
import type { Warning } from "../../../report/reporters/questions.ts";
import { callFindings } from "../../judge/ledger/call-findings.ts";
import { callQuestions, HOW_TO_TIE, safeChoices } from "../../judge/ledger/call-questions.ts";
import { openRepeatsIn } from "../../judge/work-questions.ts";
import { declineWarnings } from "./decline-warnings.ts";
import { missingCallWarnings } from "./missing-call-warnings.ts";

export interface WatchedCalls {
  readonly dependencies: readonly string[];
  readonly omitted: readonly string[];
  readonly warnings: readonly Warning[];
}

export function watchedCalls(history: RunHistory): WatchedCalls {
  const { run, scenarios } = history;
  const processor = run?.books.downstream ? ["processor"] : [];
  const asked = callQuestions(history);
  const questions = asked.map(({ isOfUntied: _, ...one }) => ({ ...one, choices: [...one.choices] }));
  if (run?.dependencies === undefined) return { dependencies: processor, omitted: [], warnings: questions };
  const environments = [...new Set(scenarios.flatMap(({ outbound }) => outbound ?? []))];
  const called = new Set(environments.flatMap((one) => one.called));
  const calls = environments.flatMap((one) => one.calls);
  const declared = Object.keys(run.dependencies);
  const silent = environments.length === 0 ? [] : declared.filter((name) => !called.has(name));
  const unmatched = asked.flatMap(({ name, isOfUntied }) => (isOfUntied ? name : []));
  return {
    dependencies: [...processor, ...declared.filter((name) => called.has(name))],
    omitted: silent.map(uncalledText),
    warnings: [
      ...refused(environments, calls),
      ...untied(
        calls.filter((call) => !unmatched.includes(siteOf(call))),
        scenarios,
      ),
      ...questions,
      ...missingCallWarnings(scenarios),
      ...repeats(scenarios),
      ...declineWarnings(scenarios).map((message) => ({ message, choices: [] })),
    ],
  };
}

function refused(environments: readonly Outbound[], calls: readonly OutboundCall[]): readonly Warning[] {
  const hosts = new Set(environments.flatMap(({ refusedHosts }) => refusedHosts));
  const routes = bySite(calls.filter(({ result, parameter }) => result === "undeclared" && parameter === undefined));
  const unmodelled = new Map(
    calls.flatMap((call) =>
      call.parameter === undefined ? [] : [[unmodelledText(call, call.parameter), routeLine(call)]],
    ),
  );
  return [
    ...[...unmodelled].map(([message, line]) => ({ message, choices: [{ when: "if it does not matter here", line }] })),
    ...[...hosts].map((host) => ({
      message: `the proxy refused calls to the undeclared host ${host}`,
      choices: [{ when: "to watch them", line: hostLine(host) }],
    })),
    ...routes.map((group) => ({
      message: `the undeclared route ${siteOf(group[0])} refused ${counted(group.length, "call")}`,
      choices: [{ when: "to watch them", line: routeLine(group[0]) }],
    })),
  ];
}

function untied(calls: readonly OutboundCall[], scenarios: readonly History[]): readonly Warning[] {
  return bySite(calls.filter(({ result }) => result === "executed")).flatMap((group) => {
    const count = group.filter(({ tie }) => tie === undefined).length;
    if (count === 0) return [];
    const operations = scenarios.reduce((sum, history) => sum + history.operations.length, 0);
    return {
      message: `${count} of ${counted(group.length, "call")} to ${siteOf(group[0])} could not be matched to one of the ${operations} operations, so a duplicate among them may be missed. ${HOW_TO_TIE}`,
      choices: [...safeChoices(group[0])],
    };
  });
}

function repeats(scenarios: readonly History[]): readonly Warning[] {
  const found = scenarios.flatMap((history) =>
    callFindings(history).findings.flatMap(({ kind, calls }) =>
      kind === "after-fault" ? [{ ...calls[0], history }] : [],
    ),
  );
  const asked = new Set(scenarios.flatMap(openRepeatsIn).map(siteOf));
  return bySite(found.filter((call) => !asked.has(siteOf(call)))).map((group) => ({
    message: `after a fault, ${counted(group.length, "operation")} repeated ${siteOf(group[0])}, first in ${group[0].history.scenario.id}. ${whyRepeated(group[0])}`,
    choices: [
      { when: "if a repeat is worse than a loss", line: dependencyLine(group[0].dependency, "atMostOnce: true") },
      ...(mayBeSafe(group[0]) ? [{ when: "if it takes keys", line: keyLines(group[0].dependency).honoured }] : []),
    ],
  }));
}

function whyRepeated(call: OutboundCall): string {
  return keyOf(call) === null
    ? "Without keys, a call that a fault interrupts is either repeated or lost"
    : `The call has a key, but the target file does not say that ${call.dependency} honours it`;
}

function bySite<Call extends Route>(calls: readonly Call[]): readonly (readonly [Call, ...Call[]])[] {
  return [...grouped(calls, siteOf).values()];
}
