/** The default report for the terminal. A failure starts with its headline, and a pass fits on one screen. */

import pc from "picocolors";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { CHANGES_SHOWN_MAX, knownLines, resultOf } from "../failures/known-text.ts";
import { sentence, type ToldCause, toldCauses } from "../failures/told-causes.ts";
import { fewNames } from "../few-names.ts";
import { isOnlyAssumed } from "../fit-rows.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { openBesideScorecard } from "../gaps/open-scenarios.ts";
import { keyRows } from "../key-table.ts";
import { printable } from "../printable.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { notesOfRoutes } from "../route-rows.ts";
import { isSaidIn, type Scorecard, scorecardOf, withoutScorecard } from "../scorecard.ts";
import { fittedLines, SUMMARY_LINES_MAX } from "../short-scorecard.ts";
import { stateLines } from "../state-lines.ts";
import { summaryRows } from "../summary-rows.ts";
import { isResponsesOnly, watchedText } from "../watched-text.ts";
import { withFewFootnotes } from "./few-footnotes.ts";
import type { TerminalOptions } from "./terminal.ts";
import { causeLine, causeLines, limitLines, secretLines } from "./terminal-cause.ts";
import { fitLines } from "./terminal-fit.ts";
import { footnoteLines, gridLines, keyTableLines, legendText, packedFootnoteLines } from "./terminal-scorecard.ts";
import type { Colors } from "./terminal-style.ts";
import {
  harmLines,
  inconclusiveReason,
  keyLines,
  obstacleLines,
  openQuestionLines,
  summaryLines,
  titleLine,
} from "./terminal-summary.ts";
import { fits, LINE_CHARACTERS_MAX } from "./wrapped.ts";

/** The line limit for a passing run, excluding tables, states, and open questions. Details fill any unused lines. */
const PASS_LINES_MAX = 6;
/**
 * The maximum number of important remarks for a passing run. They are shown even if footnotes have used up
 * `PASS_LINES_MAX`.
 */
const PASS_REMARKS_MAX = 5;
/** The maximum number of causes shown in full. Further causes get one line each. */
const CAUSES_IN_FULL_MAX = 3;
/** The maximum number of remark lines for a run that does not pass. */
const REMARK_LINES_MAX = 12;

const MASKED_NAMES_MAX = 6;

type Lines = readonly string[];

export function briefReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const card = withFewFootnotes(scorecardOf(report));
  const titles = titleLines(report, card, colors);
  const end = [
    ...(result === "pass" && report.known?.untested ? [] : obstacleLines(report, options)).map(colors.yellow),
    ...(options.page === undefined ? [] : [`report: ${options.page}`]),
    ...summaryLines(report, result, options, colors),
  ];
  const lists = remarkLists(report, result, options, colors);
  const remarks = inTurns(lists, result === "pass" ? PASS_REMARKS_MAX : REMARK_LINES_MAX);
  const details = detailLines(report, colors);
  // Reserve one line for `watchedLine`.
  const free = PASS_LINES_MAX - 1 - [titles, remarks, end].flat().length;
  const packed = packedFootnoteLines(card);
  const isTight = result === "pass" && card.footnotes.length > free && packed.length <= free;
  const footnotes = isTight ? packed : footnoteLines(card, LINE_CHARACTERS_MAX);
  const room = free - footnotes.length;
  const shown =
    result === "pass"
      ? details.filter(fits).slice(0, Math.max(0, room))
      : details.slice(0, REMARK_LINES_MAX - remarks.length);
  const changes = knownLines(report, CHANGES_SHOWN_MAX).map((line) => colors.bold(line));
  const above = [...changes, ...(changes.length > 0 ? [""] : []), ...failureLines(report, options, colors), ...titles];
  const tables = [
    ...gridLines(card, colors, true),
    ...footnotes,
    ...keyTableLines(keyRows(report, true), colors, LINE_CHARACTERS_MAX),
  ];
  const below = [
    ...stateLines(report),
    watchedLine(report, lists.flat().length + details.length - remarks.length - shown.length, colors),
    ...(result === "pass" || isJourneyRun(report) ? [] : harmLines(report, colors)),
    ...(result === "pass" || report.reconciliation.unresolved.length === 0 ? [] : keyLines(report, colors)),
    ...remarks,
    ...shown,
    ...openQuestionLines(report, colors),
    ...fitLines(report, colors),
    ...end,
  ];
  const left = result === "pass" && report.known ? SUMMARY_LINES_MAX - above.length - below.length : Infinity;
  const fitted =
    tables.length <= left
      ? tables
      : fittedLines(card, left, (one) => [...gridLines(one, colors, true), ...packedFootnoteLines(one)]);
  return `${[...above, ...fitted, ...below].join("\n")}\n`;
}

function titleLines(report: Report, card: Scorecard, colors: Colors): Lines {
  const [title, legend] = [titleLine(report, colors), `    ${legendText(card, colors)}`];
  if (card.legend.length === 0) return [title, ...withoutScorecard(report)];
  return fits(title + legend) ? [title + legend] : [title, legend];
}

/**
 * `hidden` is the number of remarks that only `--verbose` shows. If the table names make the line too long, their count
 * is shown instead.
 */
function watchedLine(report: Report, hidden: number, colors: Colors): string {
  const checked = report.invariants.find(({ id }) => id === "ends-as-clean-sequence")?.checked;
  const trials = isJourneyRun(report) && checked ? ` (${counted(checked, "trial")})` : "";
  const more = hidden === 0 ? "" : colors.dim(`. --verbose has ${counted(hidden, "more note")}`);
  const lineOf = (text: string): string => `${report.routes?.length ? sentence(text) : text}${trials}${more}`;
  const named = lineOf(watchedText(report));
  return fits(named) || !isJourneyRun(report) ? named : lineOf(watchedText(report, true));
}

function remarksOfKind(report: Report, ...kinds: readonly Remark["kind"][]): Lines {
  return remarksOf(report)
    .filter(({ kind }) => kinds.includes(kind))
    .map(remarkText);
}

function noted(notes: Lines, colors: Colors): Lines {
  return notes.map((note) => `${colors.yellow("note:")} ${note}`);
}

/** Returns the report's remarks as lists of lines, most important list first. */
function remarkLists(
  report: Report,
  result: Report["verdict"],
  options: TerminalOptions,
  colors: Colors,
): readonly Lines[] {
  // Journey runs omit these lines, because their scorecard rows give the same information per route.
  const ofOperations = (lines: Lines): Lines => (isJourneyRun(report) ? [] : lines);
  const tolerated = briefCauses(report).filter(
    ({ isAdvice, isKnown, lead }) => (isAdvice || isKnown) && !(isJourneyRun(report) && lead.route),
  );
  // Skip the first reason if the summary prints it.
  const inconclusive = openBesideScorecard(report).slice(inconclusiveReason(report, result).length);
  const card = scorecardOf(report);
  // Omit the next steps for a run with `--url`. Most of them edit the target file, and such a run has none.
  const isDirect = report.recipe?.source.kind === "direct" && card.columns.length > 0;
  const steps = result === "fail" || isDirect ? [] : nextSteps(report, options.isNarrowed);
  return [
    unwatchedLines(report),
    noted(notesOfRoutes(report).serverErrors, colors),
    [...tolerated.map((cause) => causeLine(cause, options, colors)), ...limitLines(report, colors)],
    ofOperations(inconclusive.map((gap) => `${colors.yellow("inconclusive:")} ${gap}`)),
    result === "fail" ? [] : unprovedLines(report),
    remarksOfKind(report, "warning").map(colors.yellow),
    noted([...unreviewedOf(report), ...report.notes], colors),
    [...remarksOfKind(report, "partial"), ...ofOperations(remarksOfKind(report, "coverage"))],
    ofOperations(steps.filter((step) => !isSaidIn(card, step)).map((step) => `not tested: ${step}`)),
  ];
}

/** Notes about differences that the run ignored without support from a snapshot that the user has reviewed. */
function unreviewedOf({ routes = [], weakEvidence }: Report): Lines {
  const guessed = routes.map((one) => ({
    ...one,
    roles: one.roles?.filter(({ source }) => source === "name"),
    notCompared: [],
  }));
  return leftOutOfRoutes({ routes: guessed, weakEvidence });
}

function detailLines(report: Report, colors: Colors): Lines {
  const routes = report.routes?.map((one) => ({
    ...one,
    roles: one.roles?.filter(({ source }) => source !== "name"),
    olderSnapshot: undefined,
  }));
  return [
    ...noted([...notesOfRoutes(report).others, ...leftOutOfRoutes({ ...report, routes }, MASKED_NAMES_MAX)], colors),
    ...(isJourneyRun(report) ? remarksOfKind(report, "coverage") : []),
  ];
}

/** Lists the gaps that the harm summary and the self-check reveal, but the scorecard does not. */
function unprovedLines(report: Report): Lines {
  // `watchedLine` already says if no effects were watched.
  const ids = isResponsesOnly(report) ? ["rules"] : ["twice", "lost", "rules"];
  const harms = summaryRows(report).filter(({ id, state }) => state === "skip" && ids.includes(id));
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  return [
    ...(places.length > 0
      ? [`partly checked: a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`]
      : []),
    ...(report.verdict === "pass" ? harms.map(({ label, text }) => `${label}: ${text}`) : []),
  ];
}

/** Omits violations of promises that the run only assumed, because `fitLines` lists them. */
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

/** Joins the unwatched stores into one line, so that the line limit cannot hide any of them. */
function unwatchedLines(report: Report): Lines {
  const texts = new Set(remarksOf(report).flatMap(({ kind, text }) => (kind === "unwatched" ? text : [])));
  return texts.size === 0 ? [] : [remarkText({ kind: "unwatched", text: [...texts].join("; ") })];
}

/** Selects up to `room` lines from the lists, round-robin. */
function inTurns(lists: readonly Lines[], room: number): Lines {
  const all = lists.flatMap((lines) => lines.map((line, turn) => ({ line, turn })));
  const kept = all.toSorted((one, other) => one.turn - other.turn).slice(0, room);
  return all.filter((one) => kept.includes(one)).map(({ line }) => line);
}
