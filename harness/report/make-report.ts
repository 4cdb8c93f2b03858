/** Makes the finished report from a judgement. */

import type { Judgement } from "../judge/judge.ts";
import { together } from "../judge/reconciliation.ts";
import type { History, Recorded } from "../model/run/history.ts";
import type { Violation } from "../model/run/invariant.ts";
import { BENCH_SCENARIO } from "../model/run/scenario.ts";
import { describe } from "../model/target/operation.ts";
import { reportedCauses, reportedLimits } from "./causes.ts";
import { curlOf } from "./curl.ts";
import { raceOf } from "./race.ts";
import type { Report, ReportedViolation } from "./report.ts";
import { reportedOrder, reportedOrders } from "./reported-order.ts";

/** Further violations of an invariant are only counted. */
const VIOLATIONS_LISTED_MAX = 10;
const WITNESSES_LISTED_MAX = 6;

export function reportOf(judgement: Judgement): Report {
  const { history } = judgement;
  const { run } = history;
  const byId = new Map(history.scenarios.map((scenario) => [scenario.scenario.id, scenario]));
  const invariants = judgement.invariants.map(
    ({ invariant, level, result: verdict, checked, reasons, violations }) => ({
      id: invariant.id,
      statement: invariant.statement,
      level,
      verdict,
      checked,
      reasons: [...reasons],
      violationCount: violations.length,
      violations: listed(violations, byId).map(({ scenario, violation: found }, index) =>
        reported(invariant.id, index + 1, found, byId.get(scenario)),
      ),
    }),
  );
  const violations = invariants.flatMap((invariant) => invariant.violations);
  const limits = reportedLimits(judgement);
  const orders = reportedOrders(history.scenarios);
  return {
    format: 1,
    verdict: judgement.result,
    reasons: [...judgement.reasons],
    target: run?.target ?? "unknown",
    contract: run?.contract.id ?? "unknown",
    seed: run?.seed ?? 0,
    version: run?.version ?? "unknown",
    startedAt: run?.startedAt ?? "",
    durationMs: history.durationMs,
    attempts: history.attempts,
    books: { effects: false, records: false, downstream: false, ...run?.books },
    notes: [
      ...(run?.notes ?? []),
      ...history.notes,
      ...history.damage,
      ...new Set(judgement.scenarios.flatMap(({ notes }) => notes)),
    ],
    command: run?.command ?? "",
    recipe: run?.recipe ?? null,
    reconciliation: reconciledIn(judgement),
    race: raceOf(history.scenarios.flatMap(({ receipts }) => receipts)),
    scenarios: judgement.scenarios.map(
      ({ history: { scenario, attemptCount }, result: verdict, reasons, excuse, findings }) => ({
        id: scenario.id,
        title: scenario.title,
        requirement: scenario.requirement,
        verdict,
        // The scenario passed, and the reader should know that it could not check everything that its title says.
        reasons: verdict === "pass" && excuse !== null ? [excuse] : [...reasons],
        attempts: attemptCount,
        failed: findings.flatMap((finding) => (finding.verdict.result === "fail" ? [finding.invariant.id] : [])),
        ...(scenario.startedAt !== null &&
          scenario.finishedAt !== null && { durationMs: (scenario.finishedAt - scenario.startedAt) / 1000 }),
      }),
    ),
    ...(violations.length > 0 && { causes: [...reportedCauses(violations, byId)] }),
    ...(orders.length > 0 && { orders }),
    ...(limits.length > 0 && { limits: [...limits] }),
    invariants,
  };
}

/** Further unresolved keys are only counted. */
const UNRESOLVED_LISTED_MAX = 100;

function reconciledIn({ scenarios }: Judgement): Report["reconciliation"] {
  const { unresolved, ...rest } = together(scenarios.flatMap((scenario) => scenario.reconciliation ?? []));
  return { ...rest, unresolved: unresolved.slice(0, UNRESOLVED_LISTED_MAX).map((one) => ({ ...one })) };
}

type Found = Judgement["invariants"][number]["violations"][number];

/**
 * The first violation of each operation in each scenario, then the second of each: where it happens says more than how
 * often.
 */
function listed(violations: readonly Found[], histories: ReadonlyMap<string, History>): readonly Found[] {
  const turns = new Map<string, number>();
  const endpoints = new Map<string, ReadonlyMap<string, string>>();
  const placeOf = ({ scenario, violation }: Found): string => {
    const history = histories.get(scenario);
    if (history === undefined || Object.keys(history.run.endpoints).length < 2) return scenario;
    const known =
      endpoints.get(scenario) ?? new Map(history.attempts.map(({ attempt }) => [attempt.id, attempt.endpoint]));
    endpoints.set(scenario, known);
    return `${scenario} ${known.get(violation.attempts[0] ?? "")}`;
  };
  const inTurn = violations.map((found) => {
    const place = placeOf(found);
    const turn = turns.get(place) ?? 0;
    turns.set(place, turn + 1);
    return { found, turn };
  });
  return inTurn
    .sort((one, other) => one.turn - other.turn)
    .slice(0, VIOLATIONS_LISTED_MAX)
    .map(({ found }) => found);
}

function reported(
  invariant: string,
  number: number,
  found: Violation,
  history: History | undefined,
): ReportedViolation {
  const id = `${invariant}.${number}`;
  const recipe = history?.run.recipe;
  const witnesses = found.attempts
    .slice(0, WITNESSES_LISTED_MAX)
    .flatMap((id) => history?.attempts.find(({ attempt }) => attempt.id === id) ?? []);
  const order = history === undefined ? null : reportedOrder(history, found);
  return {
    id,
    invariant,
    message: found.message,
    scenario: history?.scenario.id ?? "",
    ...(witnesses[0] && { operation: witnesses[0].attempt.endpoint }),
    requirement: history?.scenario.requirement ?? "",
    expected: found.expected,
    actual: found.actual,
    key: found.key,
    ...(found.harm !== undefined && { harm: found.harm }),
    ...(found.permit !== undefined && { permit: found.permit }),
    attempts: [...found.attempts],
    witnesses: history === undefined ? [] : witnesses.map((recorded) => witnessOf(recorded, history)),
    ...(order !== null && { order }),
    repeat: history === undefined ? "" : repeatOf(history),
    replay: recipe === undefined ? "" : `${recipe.command} ${id}`,
  };
}

/** A bench has only one scenario, and its command already contains the seed. */
function repeatOf({ run: { command, seed }, scenario }: History): string {
  return scenario.id === BENCH_SCENARIO ? command : `${command} --seed ${seed} --only ${scenario.id}`;
}

/** Points out spaces around a key, which the reader cannot see. */
function spacesIn(key: string | null): string {
  return key === null || key === key.trim()
    ? ""
    : `, key ${JSON.stringify(key)}: spaces around a header's value are not part of it (RFC 9110 section 5.5)`;
}

function witnessOf(recorded: Recorded, { run }: History): ReportedViolation["witnesses"][number] {
  const { attempt, invokedAt, completedAt, outcome } = recorded;
  return {
    id: attempt.id,
    request: `${attempt.request.method} ${attempt.request.path} by ${attempt.caller} on replica ${attempt.replica}${spacesIn(attempt.key)}`,
    invokedAt,
    completedAt: Number.isFinite(completedAt) ? completedAt : null,
    outcome: describe(outcome),
    curl: curlOf(attempt, run),
  };
}
