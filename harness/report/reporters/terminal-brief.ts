/** The default report for the terminal. A failure starts with its headline, and a pass fits on one screen. */
import pc from "picocolors";
import type { Report } from "../report.ts";
import { isJourneyRun } from "../report-parts.ts";
import { gapsOf } from "./gaps.ts";
import { knownLines, resultOf } from "./known-text.ts";
import { printable } from "./printable.ts";
import { proofOfRun } from "./proof-table.ts";
import { briefProofLines } from "./proof-terminal.ts";
import { type Remark, remarksOf, remarkText } from "./remarks.ts";
import { notesOfRoutes, routeCounts } from "./route-rows.ts";
import { skipCountLines } from "./skip-counts.ts";
import type { TerminalOptions } from "./terminal.ts";
import { causeLine, causeLines, limitLines, secretLines } from "./terminal-cause.ts";
import { journeyLines, obstacleLines, routeLines } from "./terminal-routes.ts";
import type { Colors } from "./terminal-style.ts";
import {
  harmLines,
  inconclusiveReason,
  keyLines,
  nextStepLines,
  openQuestionLines,
  summaryLines,
  titleLine,
} from "./terminal-summary.ts";
import { toldCauses } from "./told-causes.ts";
import { watchedText } from "./watched-text.ts";

/** A pass then fits on one screen. Only its routes, proof, open questions, and unwatched stores make it longer. */
const LINES_MAX = 22;
/** Further causes get one line each. */
const CAUSES_IN_FULL_MAX = 3;
/** Limit for each list, such as the notes. Only a pass also has a limit as a whole. */
const LIST_LINES_MAX = 6;

export function briefReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const routes = routeLines(report, colors);
  const top = [...failureLines(report, options, colors), titleLine(report, colors), ...routes];
  const end = [
    ...(options.page === undefined ? [] : [`report: ${options.page}`]),
    ...summaryLines(report, result, options, colors),
  ];
  if (isJourneyRun(report)) return `${[...top, ...journeyLines(report, colors), ...end].join("\n")}\n`;
  const gaps = gapsOf(report);
  const remarks = (kind: Remark["kind"]): string[] =>
    remarksOf(report)
      .filter((one) => one.kind === kind)
      .map(remarkText);
  const proof = briefProofLines(proofOfRun(report), colors);
  const head = [
    ...top,
    ...(routes.length > 0 ? [routeCounts(report)] : []),
    ...harmLines(report, colors),
    watchedText(report),
    ...remarks("unwatched"),
    ...(report.reconciliation.reason === null
      ? keyLines(report, colors).slice(0, result === "pass" ? 1 : undefined)
      : []),
    ...proof,
    ...openQuestionLines(report, colors),
  ];
  const tail = [
    ...(result === "fail" ? [] : skipCountLines(report).map((line) => colors.dim(`${line} (--verbose names them)`))),
    ...(result === "fail" ? [] : nextStepLines(report, options, colors)),
    ...end,
  ];
  const tolerated = toldCauses(report).filter(({ isAdvice, isKnown }) => isAdvice || isKnown);
  // The summary prints the first reason itself.
  const inconclusive = gaps.inconclusive.slice(inconclusiveReason(report, result).length);
  const lists: readonly List[] = [
    {
      lines: [...tolerated.map((cause) => causeLine(cause, options, colors)), ...limitLines(report, colors)],
      share: 2,
    },
    { lines: [...knownLines(report), ...obstacleLines(report)], share: 1 },
    { lines: inconclusive.map((gap) => `${colors.yellow("inconclusive:")} ${gap}`), share: 1 },
    { lines: remarks("warning").map(colors.yellow), share: 4 },
    { lines: [...remarks("partial"), ...remarks("coverage")], share: 2 },
    { lines: [...report.notes, ...notesOfRoutes(report)].map((note) => `${colors.yellow("note:")} ${note}`), share: 1 },
  ];
  const room =
    result === "pass"
      ? LINES_MAX + proof.length + (routes.length && routes.length + 1) - head.length - tail.length
      : Infinity;
  return `${[...head, ...fitted(lists, room, colors), ...tail].join("\n")}\n`;
}

function failureLines(report: Report, options: TerminalOptions, colors: Colors): readonly string[] {
  const causes = toldCauses(report).filter(({ isAdvice, isKnown }) => !isAdvice && !isKnown);
  if (causes.length === 0) return [];
  const others = causes.slice(CAUSES_IN_FULL_MAX).map((cause) => causeLine(cause, options, colors));
  return [
    ...causes.slice(0, CAUSES_IN_FULL_MAX).flatMap((cause) => causeLines(cause, options, colors)),
    ...(others.length > 0 ? [...others, ""] : []),
    ...secretLines(report, options, colors),
  ];
}

interface List {
  readonly lines: readonly string[];
  /** Its weight when the available lines are divided among the lists. */
  readonly share: number;
}

/** Every list keeps its first line. A list that is cut says how many lines are missing. */
function fitted(lists: readonly List[], room: number, colors: Colors): readonly string[] {
  const kept = lists
    .flatMap((list) => list.lines.slice(0, LIST_LINES_MAX).map((_, index) => ({ list, rank: index / list.share })))
    .sort((one, other) => one.rank - other.rank)
    .filter(({ rank }, place) => rank === 0 || place < room);
  return lists.flatMap((list) => {
    const shown = list.lines.slice(0, kept.filter((one) => one.list === list).length);
    const more = list.lines.length - shown.length;
    return more === 0 ? shown : shown.with(-1, `${shown.at(-1)}  ${colors.dim(`(and ${more} more: --verbose)`)}`);
  });
}
