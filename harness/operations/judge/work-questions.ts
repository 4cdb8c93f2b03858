/**
 * Questions about jobs that only the user can answer: when a job is retried after a fault, and whether it may then
 * repeat a call.
 */

import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import { newQuestions } from "../../model/run/base-comparison.ts";
import { STORE_LOSSES } from "../../model/run/fault-nature.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { dependencyLine, keyOf, type Route, siteOf } from "../../model/run/outbound.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { callFindings } from "./ledger/call-findings.ts";

type JudgedWork = Pick<ScenarioVerdict, "history"> & Partial<ScenarioVerdict>;

const SHORTENED = {
  when: "only if you have shortened its lease, and it is back within 30 s",
  line: "work: { comesBackMs: 30000 }",
};
const ANY_QUEUE = { when: "if it is back in time (30 s is an example)", line: "work: { comesBackMs: 30000 }" };

/** Known queue libraries: the table names that reveal them, their lease settings, and the answer to suggest. */
const LEASES = [
  {
    table: /^redis:\{?bull/,
    settings: "Bull and BullMQ: lockDuration and stalledInterval",
    back: {
      when: "if the queue has its defaults: a lock of 30 s, and then two checks",
      line: "work: { comesBackMs: 90000 }",
    },
  },
  { table: /^pgboss\./, settings: "pg-boss: expireInSeconds and the intervals of its checks", back: SHORTENED },
  { table: /^redis:celery$/, settings: "Celery: visibility_timeout", back: SHORTENED },
];

export function workQuestions(history: RunHistory, scenarios: readonly JudgedWork[]): readonly Question[] {
  return [...missingWork(history, scenarios), ...repeatedCalls(scenarios)];
}

/** With `tables.undecided: inconclusive`, each open question about jobs prevents a pass. */
export function workReasons(history: RunHistory, scenarios: readonly JudgedWork[]): readonly string[] {
  if (history.run?.undecided === undefined) return [];
  return newQuestions(workQuestions(history, scenarios), history).map(({ name, harms }) => {
    const subject = harms.includes("lost") ? "missing work comes back" : `a job may repeat ${name}`;
    return `Idemproof cannot tell whether ${subject}: answer the question with one of its lines`;
  });
}

/**
 * Lists the calls that a job repeated after a fault, one per operation. Skips calls with an idempotency key, which
 * raise a separate question.
 */
export function openRepeatsIn(history: History): readonly Route[] {
  const { run, scenario, outbound, faults, related } = history;
  if (run.undecided === undefined || isUnderLoad(scenario) || related !== undefined) return [];
  if (faults.some(({ fault }) => STORE_LOSSES.includes(fault))) return [];
  const sites = Object.values(outbound?.footprints ?? {}).flat();
  const late = sites.filter((site) => !site.isAwaited && run.dependencies?.[site.dependency]?.isRepeatOpen).map(siteOf);
  if (late.length === 0) return [];
  return callFindings(history).findings.flatMap(({ kind, calls: [call] }) =>
    kind === "after-fault" && late.includes(siteOf(call)) && keyOf(call) === null ? call : [],
  );
}

function missingWork({ watchedTables }: RunHistory, scenarios: readonly JudgedWork[]): readonly Question[] {
  const count = scenarios.reduce((sum, { awaitedWork = 0 }) => sum + awaitedWork, 0);
  const first = scenarios.find(({ awaitedWork }) => awaitedWork);
  if (first === undefined) return [];
  const places = [...(watchedTables?.tables ?? []), ...(watchedTables?.footprints ?? []).map(({ name }) => name)];
  const queue = LEASES.find(({ table }) => places.some((name) => table.test(name)));
  const hint = queue === undefined ? "" : ` Shorten its lease for the test (${queue.settings})`;
  return [
    {
      name: "work after the response",
      harms: ["lost"],
      message: `${counted(count, "operation")} succeeded, but the work after the response was still missing after a fault, first in ${first.history.scenario.id}. Does anything bring an interrupted job back?${hint}`,
      choices: [queue?.back ?? ANY_QUEUE, { when: "if nothing does", line: "work: { comesBackMs: 0 }" }],
    },
  ];
}

function repeatedCalls(scenarios: readonly JudgedWork[]): readonly Question[] {
  // Skips calls whose repeat already fails the run, because the answer would change nothing.
  const failed = scenarios
    .flatMap(({ checks = [] }) => checks)
    .flatMap(({ verdict }) => (verdict.result === "fail" ? verdict.violations : []))
    .flatMap(({ harm, call }) => (harm === "twice" && call !== undefined ? siteOf(call) : []));
  const calls = scenarios.flatMap(({ history, openRepeats = [] }) =>
    openRepeats.flatMap((call) => (failed.includes(siteOf(call)) ? [] : { call, scenario: history.scenario.id })),
  );
  return [...grouped(calls, ({ call }) => siteOf(call))].map(([name, [{ call, scenario }, ...more]]) => ({
    name,
    harms: ["twice"],
    message: `after a fault, the job of ${counted(more.length + 1, "operation")} repeated ${name} without an Idempotency-Key, first in ${scenario}. May that happen?`,
    choices: [
      { when: "if it must not happen twice", line: dependencyLine(call.dependency, "atMostOnce: true") },
      { when: "if a fault may repeat it", line: dependencyLine(call.dependency, "atMostOnce: false") },
    ],
  }));
}
