/** The default report for the terminal. It is a summary, whose length does not grow with the number of findings. */

import pc from "picocolors";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { CHANGES_SHOWN_MAX, knownLines, resultOf } from "../failures/known-text.ts";
import { printable } from "../printable.ts";
import { routeListLines } from "../route-list-lines.ts";
import { type Scorecard, withoutScorecard } from "../scorecard.ts";
import { selectionLines } from "../selection-lines.ts";
import { fittedLines, SUMMARY_LINES_MAX } from "../short-scorecard.ts";
import { stateLines } from "../state-lines.ts";
import { watchedText } from "../watched-text.ts";
import { otherLines, worstLines } from "./brief-failures.ts";
import { briefCauses, briefNotes } from "./brief-notes.ts";
import { briefQuestions } from "./brief-questions.ts";
import { type Lines, OUTPUT_LINES_MAX, type Section, sharedRoom } from "./shared-room.ts";
import type { TerminalOptions } from "./terminal.ts";
import { secretLines } from "./terminal-cause.ts";
import { fitLines } from "./terminal-fit.ts";
import { footnoteLines, gridLines, legendText } from "./terminal-scorecard.ts";
import type { Colors } from "./terminal-style.ts";
import { harmLines, keyLines, obstacleLines, summaryLines, titleLine } from "./terminal-summary.ts";
import { fits, LINE_CHARACTERS_MAX } from "./wrapped.ts";

/** `usedLines`: how many lines the command prints beside this report. */
export function briefReport(given: Report, options: TerminalOptions, usedLines = 0): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const isGate = result === "pass" && report.known !== undefined;
  const { card, notes, hidden } = briefNotes(report, result, options, colors);
  const [worst, ...others] = briefCauses(report).filter(({ isAdvice, isKnown }) => !isAdvice && !isKnown);
  const changes = knownLines(report, CHANGES_SHOWN_MAX).map((line) => colors.bold(line));
  const summary = summaryLines(report, result, options, colors);
  const fixed = {
    secrets: worst ? secretLines(report, options, colors) : [],
    titles: titleLines(report, card, colors),
    watched: [watchedLine(report, hidden, colors)],
    notes,
    page: options.page === undefined ? [] : [`report: ${options.page}`],
    verdict: summary.slice(report.resume ? -2 : -1),
  };
  const room = (isGate ? SUMMARY_LINES_MAX : OUTPUT_LINES_MAX) - usedLines - Object.values(fixed).flat().length;
  const shown = sharedRoom(room, {
    reasons: section(3, summary.slice(0, -fixed.verdict.length)),
    obstacles: section(2, (isGate && report.known?.untested ? [] : obstacleLines(report, options)).map(colors.yellow)),
    changes: section(4, changes.length > 0 ? [...changes, ""] : []),
    questions: { share: 8, linesIn: (lines) => briefQuestions(report, lines, worst !== undefined).map(colors.yellow) },
    harms: section(6, result === "pass" ? [] : harmAndKeyLines(report, colors)),
    fit: section(6, fitLines(report, colors)),
    others: { share: 7, linesIn: (lines) => otherLines(others, lines, options, colors) },
    worst: { share: 36, linesIn: (lines) => (worst ? worstLines(worst, lines, options, colors) : []) },
    card: { share: 12, linesIn: (lines) => fittedLines(card, lines, (one) => cardLines(one, colors)) },
    selection: section(8, selectionLines(report)),
    routeList: section(3, routeListLines(report)),
    states: section(2, stateLines(report)),
  });
  const lines = [
    [shown.changes, shown.worst, shown.others, fixed.secrets],
    [
      fixed.titles,
      shown.card,
      shown.selection,
      shown.routeList,
      shown.states,
      fixed.watched,
      shown.harms,
      fixed.notes,
      shown.fit,
      shown.obstacles,
    ],
    [shown.questions, fixed.page, shown.reasons, fixed.verdict],
  ];
  return `${lines.flat(2).join("\n")}\n`;
}

function section(share: number, lines: Lines): Section {
  return { share, linesIn: () => lines };
}

function cardLines(card: Scorecard, colors: Colors): Lines {
  return [...gridLines(card, colors, true), ...footnoteLines(card, LINE_CHARACTERS_MAX)];
}

function harmAndKeyLines(report: Report, colors: Colors): Lines {
  return [
    ...(isJourneyRun(report) ? [] : harmLines(report, colors)),
    ...(report.reconciliation.unresolved.length === 0 ? [] : keyLines(report, colors)),
  ];
}

function titleLines(report: Report, card: Scorecard, colors: Colors): Lines {
  const [title, legend] = [titleLine(report, colors), `    ${legendText(card, colors)}`];
  if (card.legend.length === 0) return [title, ...withoutScorecard(report)];
  return fits(title + legend) ? [title + legend] : [title, legend];
}

/**
 * `hidden` is the number of notes that only `--verbose` shows. If the table names make the line too long, their count
 * is shown instead.
 */
function watchedLine(report: Report, hidden: number, colors: Colors): string {
  const checked = report.invariants.find(({ id }) => id === "ends-as-clean-sequence")?.checked;
  const trials = isJourneyRun(report) && checked ? ` (${counted(checked, "trial")})` : "";
  const more = hidden === 0 ? "" : colors.dim(`. --verbose has ${counted(hidden, "more note")}`);
  const lineOf = (text: string): string => `${report.routes?.length ? capitalized(text) : text}${trials}${more}`;
  const named = lineOf(watchedText(report));
  return fits(named) || !isJourneyRun(report) ? named : lineOf(watchedText(report, true));
}
