/** Makes `summary.json`, from a report or from the error that prevented one. */

import { notCovered, untestedJobsIn } from "../not-covered.ts";
import { acceptCommandOf, type NumberedQuestion, numberedQuestions } from "../numbered.ts";
import type { Report } from "../report.ts";
import type { RunSummary } from "../run-summary-schema.ts";
import { resultOf } from "./failures/known-text.ts";
import { limitText } from "./failures/told-causes.ts";
import { findingsOf, stepsOf } from "./findings.ts";
import { openBesideScorecard } from "./gaps/open-scenarios.ts";
import type { Warning } from "./questions.ts";
import { remarksOf } from "./remarks.ts";

export const SUMMARY = "summary.json";

export function runSummaryOf(report: Report): RunSummary {
  const result = resultOf(report);
  const questions = numberedQuestions(report).map((one) => questionOf(one, report));
  const reasons = result === "pass" ? [] : reasonsOf(report);
  const open = notCovered(report);
  const untestedJobs = untestedJobsIn(report);
  const notTested = notTestedIn(report);
  return summaryWith(result, {
    findings: findingsOf(report),
    questions,
    reasons: [...new Set(reasons)].filter((reason) => questions.every(({ text }) => text !== reason)),
    ...(report.crashes?.length && { crashes: report.crashes }),
    ...(report.since && { since: report.since }),
    ...(report.against && { against: report.against }),
    ...(open.length > 0 && { notCovered: [...open] }),
    ...(notTested.length > 0 && { notTested }),
    ...(untestedJobs.length > 0 && { untestedJobs }),
    ...(report.routeList && { routeList: report.routeList }),
    ...(report.resume && { resume: report.resume }),
  });
}

export function summaryWith(
  given: Report["verdict"] | "error",
  content: Partial<Omit<RunSummary, "format" | "passed" | "result">>,
): RunSummary {
  const result = given === "skip" ? "inconclusive" : given;
  return { format: 1, passed: result === "pass", result, findings: [], questions: [], reasons: [], ...content };
}

export function summaryText(summary: RunSummary): string {
  return `${JSON.stringify(summary, null, 2)}\n`;
}

function questionOf({ number, question }: NumberedQuestion, report: Report): RunSummary["questions"][number] {
  const { message, choices, joins = [question] } = question;
  const likely = question.repeat?.likely;
  const word = question.repeat ? (!likely || question.incomplete) && "later" : question.incomplete && "known";
  const accept = word && (acceptCommandOf(report, number, word) ?? `idemproof accept ${number} ${word}`);
  const repeats = joins.flatMap(({ name = "", repeat }) =>
    repeat ? { route: name, effect: repeat.effect, code: repeat.source } : [],
  );
  return {
    number,
    text: message,
    answers: choices,
    ...(repeats.length > 0 && { repeats }),
    ...(likely && { likelyDefect: { sign: likely.sign, repair: likely.repair, steps: stepsOf(likely) } }),
    ...(question.incomplete && { incomplete: withSteps(question.incomplete) }),
    ...(accept && { accept }),
  };
}

function withSteps({ trace, ...rest }: NonNullable<Warning["incomplete"]>) {
  return { ...rest, steps: stepsOf({ trace }) };
}

/** The reason of each dash, and the remarks on what the run has checked only in part. */
function notTestedIn(report: Report): string[] {
  const ofCells = (report.routes ?? []).flatMap(({ route, cells = [] }) =>
    cells.flatMap(({ state, reason }) => (state === "limit" && reason ? `${route}: ${reason}` : [])),
  );
  const remarks = remarksOf(report).filter(({ kind }) => kind === "unwatched" || kind === "partial");
  return [...new Set([...remarks.map(({ text }) => text), ...ofCells])];
}

function reasonsOf(report: Report): readonly string[] {
  const { reasons, routes = [], scenarios, limits = [], failsOnLimits } = report;
  const open = scenarios.filter(({ verdict, skipKind }) => verdict === "inconclusive" || skipKind === "no-time");
  return [
    ...reasons,
    ...routes.flatMap(({ obstacles = [] }) => obstacles),
    ...(open.length > 0 ? open.flatMap((one) => one.reasons.slice(0, 1)) : openBesideScorecard(report)),
    ...(failsOnLimits ? limits.map((one) => `--fail-on-limits is set: ${limitText(one)}`) : []),
  ];
}
