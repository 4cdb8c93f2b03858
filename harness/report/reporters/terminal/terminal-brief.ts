/** The default report for the terminal. A failure starts with its headline, and a pass fits on one screen. */

import pc from "picocolors";
import { grouped } from "../../../core/grouped.ts";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { knownLines, resultOf } from "../failures/known-text.ts";
import { sentence, type ToldCause, toldCauses } from "../failures/told-causes.ts";
import { fewNames } from "../few-names.ts";
import { isOnlyAssumed } from "../fit-rows.ts";
import { gapsOf } from "../gaps/gaps.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { keyNotes } from "../key-lines.ts";
import { printable } from "../printable.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { foldedRoutes, notesOfRoutes, routeCounts } from "../route-rows.ts";
import { summaryRows } from "../summary-rows.ts";
import { watchedText } from "../watched-text.ts";
import type { TerminalOptions } from "./terminal.ts";
import { causeLine, causeLines, limitLines, secretLines } from "./terminal-cause.ts";
import { fitLines } from "./terminal-fit.ts";
import { obstacleLines, routeLines } from "./terminal-routes.ts";
import type { Colors } from "./terminal-style.ts";
import {
  harmLines,
  inconclusiveReason,
  keyLines,
  openQuestionLines,
  summaryLines,
  titleLine,
} from "./terminal-summary.ts";

/** Beside its routes and its open questions. */
const PASS_LINES_MAX = 10;
/** Further causes get one line each. */
const CAUSES_IN_FULL_MAX = 3;
/** For a run that does not pass. */
const REMARK_LINES_MAX = 12;

const MASKED_NAMES_MAX = 6;

type Lines = readonly string[];

export function briefReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const routes = foldedRoutes(report);
  const head = [
    ...failureLines(report, options, colors),
    titleLine(report, colors),
    ...routeLines(routes, colors),
    coverageLine(report),
    ...keyNotes(report, true),
    ...leftOutOfRoutes(report, MASKED_NAMES_MAX).map((line) => `${colors.yellow("note:")} ${line}`),
    ...(result === "pass" || isJourneyRun(report) ? [] : harmLines(report, colors)),
    ...(result === "pass" || report.reconciliation.unresolved.length === 0 ? [] : keyLines(report, colors)),
  ];
  const end = [
    ...obstacleLines(report).map(colors.yellow),
    ...(options.page === undefined ? [] : [`report: ${options.page}`]),
    ...summaryLines(report, result, options, colors),
  ];
  const room = result === "pass" ? PASS_LINES_MAX + routes.rows.length - head.length - end.length : REMARK_LINES_MAX;
  const remarks = fewOf(remarkLists(report, result, options, colors), room, colors);
  return `${[...head, ...remarks, ...openQuestionLines(report, colors), ...fitLines(report, colors), ...end].join("\n")}\n`;
}

function coverageLine(report: Report): string {
  if (!isJourneyRun(report) && !report.routes?.length) return watchedText(report);
  const trials = isJourneyRun(report)
    ? (report.invariants.find(({ id }) => id === "ends-as-clean-sequence")?.checked ?? 0)
    : 0;
  return `${routeCounts(report)}. ${sentence(watchedText(report))}${trials > 0 ? ` (${counted(trials, "trial")})` : ""}`;
}

/** The most important list comes first. */
function remarkLists(
  report: Report,
  result: Report["verdict"],
  options: TerminalOptions,
  colors: Colors,
): readonly Lines[] {
  const remarks = (...kinds: readonly Remark["kind"][]): Lines =>
    remarksOf(report)
      .filter(({ kind }) => kinds.includes(kind))
      .map(remarkText);
  const noted = (note: string): string => `${colors.yellow("note:")} ${note}`;
  // The rows of a journey say these things for each route.
  const ofOperations = (lines: Lines): Lines => (isJourneyRun(report) ? [] : lines);
  const tolerated = briefCauses(report).filter(
    ({ isAdvice, isKnown, lead }) => (isAdvice || isKnown) && !(isJourneyRun(report) && lead.route),
  );
  // The summary prints the first reason itself.
  const inconclusive = gapsOf(report).inconclusive.slice(inconclusiveReason(report, result).length);
  const steps = result === "fail" ? [] : nextSteps(report, options.isNarrowed);
  const { serverErrors, others } = notesOfRoutes(report);
  return [
    unwatchedLines(report),
    serverErrors.map(noted),
    knownLines(report),
    [...tolerated.map((cause) => causeLine(cause, options, colors)), ...limitLines(report, colors)],
    ofOperations(inconclusive.map((gap) => `${colors.yellow("inconclusive:")} ${gap}`)),
    result === "fail" ? [] : unprovedLines(report),
    remarks("warning").map(colors.yellow),
    report.notes.map(noted),
    remarks("partial", "coverage"),
    others.map(noted),
    ofOperations(steps.map((step) => `not tested: ${step}`)),
  ];
}

/** What the summary by harm and the proof add to the table of routes. */
function unprovedLines(report: Report): Lines {
  const harms = summaryRows(report).filter(
    ({ id, state }) => state === "skip" && ["twice", "lost", "rules"].includes(id),
  );
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  return [
    ...(places.length > 0
      ? [`partly checked: a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`]
      : []),
    ...(report.verdict === "pass" ? harms.map(({ label, text }) => `${label}: ${text}`) : []),
  ];
}

/** The lines about the fit have the promises that the run only assumed. */
function briefCauses(report: Report): readonly ToldCause[] {
  return toldCauses(report).filter((cause) => !isOnlyAssumed(report, cause));
}

function failureLines(report: Report, options: TerminalOptions, colors: Colors): readonly string[] {
  const causes = briefCauses(report).filter(({ isAdvice, isKnown }) => !isAdvice && !isKnown);
  if (causes.length === 0) return [];
  const others = causes.slice(CAUSES_IN_FULL_MAX).map((cause) => causeLine(cause, options, colors));
  return [
    ...causes.slice(0, CAUSES_IN_FULL_MAX).flatMap((cause) => causeLines(cause, options, colors)),
    ...(others.length > 0 ? [...others, ""] : []),
    ...secretLines(report, options, colors),
  ];
}

/** One line, so that no limit hides a store. */
function unwatchedLines(report: Report): Lines {
  const remarks = remarksOf(report).filter(({ kind }) => kind === "unwatched");
  const few = [...grouped(remarks, ({ topic, text }) => topic ?? text).values()].map(([{ text }, ...others]) =>
    others.length === 0 ? text : `${text} (and ${others.length} more)`,
  );
  return few.length === 0 ? [] : [remarkText({ kind: "unwatched", text: few.join("; ") })];
}

/** The lists take turns. The last line says how many are left out. */
function fewOf(lists: readonly Lines[], room: number, colors: Colors): Lines {
  const all = lists.flatMap((lines) => lines.map((line, turn) => ({ line, turn })));
  const kept = all.toSorted((one, other) => one.turn - other.turn).slice(0, Math.max(1, room));
  const lines = all.filter((one) => kept.includes(one)).map(({ line }) => line);
  const more = all.length - lines.length;
  return more === 0 ? lines : lines.with(-1, `${lines.at(-1)}  ${colors.dim(`(and ${more} more: --verbose)`)}`);
}
