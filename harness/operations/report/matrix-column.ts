/** Makes a column of the matrix from a judged run. It reads the judgement, since a report lists only some violations. */

import { type Found, foundIn } from "../../model/judging/found.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { cleanResult, foundResult } from "../../report/make-summary.ts";
import type { Cell, Column, Evidence } from "../../report/matrix/matrix.ts";
import type { Report } from "../../report/report.ts";
import type { SummaryResult } from "../../report/summary.ts";

export interface JudgedTarget extends Pick<Column, "name" | "versions"> {
  readonly judgement: Judgement;
  readonly report: Report;
}

export function columnOf(target: JudgedTarget): Column {
  const { name, versions, judgement, report } = target;
  const found = foundIn(judgement);
  const cells: Record<string, Cell> = {};
  for (const harm of HARM_IDS) {
    const own = found.filter(({ violation }) => violation.harm === harm);
    if (report.summary !== undefined) cells[harm] = cellOf(report.summary[harm], own, target);
  }
  const [abandoned] = judgement.scenarios.flatMap((scenario) => scenario.abandoned);
  for (const { id } of report.invariants) {
    const own = found.filter(({ invariant }) => invariant === id);
    cells[id] = cellOf(foundResult(own, report) ?? cleanResult([id], report, { abandoned }), own, target);
  }
  const { verdict, startedAt, seed, attempts, scenarios } = report;
  const open = scenarios.filter((one) => one.verdict === "inconclusive").map(({ id }) => id);
  const reasons = [...report.reasons, ...(open.length > 0 ? [`inconclusive scenarios: ${open.join(", ")}`] : [])];
  const scenariosPlayed = scenarios.filter((one) => one.attempts > 0).length;
  return { name, versions, verdict, reasons, run: { startedAt, seed, attempts, scenariosPlayed }, cells };
}

/** A partial check is shown as unchecked, because the matrix compares targets. */
function cellOf(result: Pick<SummaryResult, "state" | "reason">, found: readonly Found[], target: JudgedTarget): Cell {
  const { state, reason = "" } = result;
  if (state === "held") return { state };
  if (state === "partial") return { state: "unchecked", reason: `none found ${reason}` };
  const [first, ...others] = found.filter((one) => one.state === state);
  if (first !== undefined) return { state: first.state, evidence: evidenceOf([first, ...others], target) };
  return { state: state === "unchecked" ? state : "inconclusive", reason };
}

/** Prefers an example that report.html shows in detail, and then one that it lists. */
function evidenceOf(found: readonly [Found, ...Found[]], { name, report }: JudgedTarget): Evidence {
  const messages = new Set(found.map(({ invariant, violation }) => `${invariant} ${violation.message}`));
  const listed = report.invariants
    .flatMap(({ violations }) => violations)
    .filter(({ invariant, message }) => messages.has(`${invariant} ${message}`));
  const [first] = found;
  const unlisted = { ...first, ...first.violation, id: first.state === "limit" ? "limits" : first.invariant };
  const drawn = listed.find(({ id }) => report.causes?.some(({ violation }) => violation === id));
  const { id, scenario, message, expected, actual } = drawn ?? listed[0] ?? unlisted;
  const seenIn: Record<string, number> = {};
  // Removes duplicates by message, because two invariants can report the same violation.
  const distinct = new Map(found.map((one) => [one.violation.message, one]));
  for (const one of distinct.values()) seenIn[one.scenario] = (seenIn[one.scenario] ?? 0) + 1;
  const repeat = `${report.command} --seed ${report.seed} --only ${scenario}`;
  return { message, expected, actual, seenIn, page: `${name}/report.html#${id}`, repeat };
}
