/**
 * Builds the report for a tested client program. It uses the same format as a service's report, so the same reporters
 * can render it.
 */

import { grouped } from "../../core/grouped.ts";
import type { ClientRequest } from "../../model/client/client-history.ts";
import type { UsualClass } from "../../model/run/reconciliation.ts";
import { notReconciled } from "../../operations/judge/reconciliation.ts";
import { REPORT_FORMAT, type Report, type ReportedViolation } from "../../report/report.ts";
import { responseText } from "../judge/client-invariant.ts";
import type { ClientFinding, ClientJudgement } from "../judge/judge-client.ts";
import { type ClientOperation, type Conduct, effectsOf, lastOf } from "../judge/operations.ts";

const WITNESSES_LISTED_MAX = 6;

export function clientReportOf({ conduct, result, reasons, notes, findings, scenarios }: ClientJudgement): Report {
  const { run, rounds } = conduct;
  const requests = new Map(rounds.flatMap((round) => round.requests.map((request) => [request.id, request] as const)));
  const invariants = findings.map((finding) => ({
    id: finding.invariant.id,
    statement: finding.invariant.statement,
    level: finding.level,
    verdict: finding.verdict.result,
    checked: "checked" in finding.verdict ? finding.verdict.checked : 0,
    reasons: "reason" in finding.verdict ? [finding.verdict.reason] : [],
    violationCount: finding.violations.length,
    violations: listed(finding, conduct, requests),
  }));
  return {
    format: REPORT_FORMAT,
    verdict: result,
    reasons: [...reasons],
    target: run.name,
    contract: run.contract.id,
    seed: 0,
    version: run.version,
    startedAt: new Date(run.startedAtMs).toISOString(),
    durationMs: conduct.durationMs,
    attempts: requests.size,
    books: { effects: run.mode === "client", records: false, downstream: run.mode === "client" },
    notes: [...notes],
    command: run.command.join(" ").trim(),
    recipe: null,
    race: null,
    reconciliation: reconciled(conduct),
    starts: rounds.map(({ scenario, requests: sent, end }) => ({
      scenario,
      attempts: sent.length,
      outcome: end?.how === "exited" ? (end.told ?? "silent") : (end?.how ?? "interrupted"),
      log: end?.log ?? null,
    })),
    scenarios: scenarios.map(({ scenario: { id, title, requirement }, ...judged }) => ({
      id,
      title,
      requirement,
      verdict: judged.result,
      reasons: [...judged.reasons],
      attempts: judged.rounds.reduce((sum, round) => sum + round.requests.length, 0),
      failed: [...judged.failed],
      durationMs: judged.rounds.reduce((sum, round) => sum + (round.endedAt - round.startedAt) / 1000, 0),
    })),
    causes: causesOf(invariants.flatMap(({ violations }) => violations)),
    invariants,
  };
}

/** Lists one violation for each scenario and repair, those with harm first. The others are only counted. */
function listed(
  { invariant, violations }: ClientFinding,
  { run }: Conduct,
  requests: ReadonlyMap<string, ClientRequest>,
): ReportedViolation[] {
  const sorted = violations.toSorted((one, other) => byHarm(one.violation, other.violation));
  const groups = grouped(sorted, ({ scenario, violation }) => `${scenario} ${violation.repair}`);
  return [...groups.values()].map(([{ scenario, violation }], index) => ({
    ...violation,
    id: `${invariant.id}.${index + 1}`,
    invariant: invariant.id,
    scenario,
    requirement: run.scenarios.find(({ id }) => id === scenario)?.requirement ?? "",
    attempts: [...violation.attempts],
    witnesses: violation.attempts
      .slice(0, WITNESSES_LISTED_MAX)
      .flatMap((id) => requests.get(id) ?? [])
      .map(witnessOf),
    repeat: run.command.join(invariant.needsWholeRun ? " " : ` --only ${scenario} `).trim(),
    replay: "",
  }));
}

function witnessOf(request: ClientRequest): ReportedViolation["witnesses"][number] {
  const { id, route, key, arrivedAt, answeredAt, hasEffect, apiAnswers } = request;
  const copy = apiAnswers?.[1];
  return {
    id,
    request: `${route} ${key ? `with key ${key}` : "without a key"}`,
    invokedAt: arrivedAt,
    completedAt: answeredAt,
    outcome: `${hasEffect ? "took effect, " : ""}${responseText(request)}${copy ? `, and its copy got ${copy.status ?? "no response"}` : ""}`,
    curl: "",
  };
}

/** Violations with the same repair have the same cause. */
function causesOf(violations: readonly ReportedViolation[]): NonNullable<Report["causes"]> {
  return [...grouped(violations.toSorted(byHarm), ({ repair }) => repair).values()].map(
    ([{ harm, id }, ...others]) => ({
      ...(harm !== undefined && { harm }),
      violation: id,
      consequences: others.map((other) => other.id),
    }),
  );
}

function byHarm(one: { readonly harm?: unknown }, other: { readonly harm?: unknown }): number {
  return Number(one.harm === undefined) - Number(other.harm === undefined);
}

function reconciled({ run, operations }: Conduct): Report["reconciliation"] {
  const none = { ...notReconciled("the proxy cannot read the database of the API"), unresolved: [] };
  if (run.mode === "stutter") return none;
  const counts = { ...none.counts };
  for (const operation of operations) counts[classOf(operation)] += 1;
  return { ...none, counts, reason: null };
}

function classOf(operation: ClientOperation): UsualClass {
  const effects = effectsOf(operation);
  const { answer } = lastOf(operation.requests);
  if (effects > 1) return "duplicated";
  if (answer === "success") return effects === 1 ? "exactly-once" : "lost";
  if (answer === "refusal") return effects === 1 ? "ghost" : "refused";
  return "resolved-unknown";
}
