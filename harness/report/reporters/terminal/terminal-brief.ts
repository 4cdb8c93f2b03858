/**
 * The default report for the terminal. The first findings come in detail. The last screen is enough to act on: the
 * scorecard, warnings, what was not tested, one line for each finding, and the verdict.
 */

import pc from "picocolors";
import { answerCommands, type NumberedFailure, numberedFindings } from "../../numbered.ts";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { CHANGES_SHOWN_MAX, knownLines, resultOf } from "../failures/known-text.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { isOnlyAssumed } from "../fit-rows.ts";
import { printable } from "../printable.ts";
import { answerLines } from "../questions.ts";
import { scorecardOf, withoutScorecard } from "../scorecard.ts";
import { selectionLines } from "../selection-lines.ts";
import { worstLines } from "./brief-failures.ts";
import { briefNotes, few } from "./brief-notes.ts";
import { briefQuestion, questionHead } from "./brief-questions.ts";
import { bareScorecard, briefScorecard } from "./brief-scorecard.ts";
import type { Lines } from "./shared-room.ts";
import type { TerminalOptions } from "./terminal.ts";
import { causeLine, limitLines, secretLines } from "./terminal-cause.ts";
import { fitLines } from "./terminal-fit.ts";
import { gridLines, legendLines } from "./terminal-scorecard.ts";
import type { Colors } from "./terminal-style.ts";
import { keyLines, reasonLines, titleLine, verdictLines } from "./terminal-summary.ts";
import { LINE_CHARACTERS_MAX, paragraph } from "./wrapped.ts";

/** How many findings come in detail, and how many failures that do not fail the run get a line. */
const SHOWN_MAX = { failures: 3, questions: 5, tolerated: 3 };
/** A failure with more lines is shortened by dropping the steps that are furthest from its harm. */
const FAILURE_LINES_MAX = 36;
/** If all questions fit in this many lines, they are printed only once, in full, in the final list of findings. */
const QUESTION_LINES_MAX = 16;

export function briefReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const linesOf = (texts: Lines): Lines => texts.flatMap((one) => paragraph(one, options.width));
  // Skip violations of a contract that the run only assumed, because `fitLines` lists those.
  const findings = numberedFindings(report).filter((one) => !("failure" in one && isOnlyAssumed(report, one.failure)));
  const whole = briefScorecard(scorecardOf(report));
  const card = bareScorecard(whole, findings.length > 0);
  const failures = findings.filter((one) => "failure" in one);
  const questions = findings.filter((one) => "question" in one);
  const asked = questions
    .slice(0, SHOWN_MAX.questions)
    .map((one) => briefQuestion(report, one, { ...options, hasTrace: one === findings[0] }, colors));
  const isAskedInList = asked.length === questions.length && asked.flat().length <= QUESTION_LINES_MAX;
  const details = options.details ?? (failures.length > SHOWN_MAX.failures ? "add --verbose" : undefined);
  const blocks = [
    ...failures.slice(0, SHOWN_MAX.failures).map((one) => failureLines(report, one, options, colors)),
    failures.length > 0 ? secretLines(report, options, colors) : [],
    ...(isAskedInList ? [] : asked),
    [
      titleLine(report, colors),
      ...linesOf(selectionLines(report)),
      ...withoutScorecard(report),
      ...gridLines(card, colors, options.width ?? LINE_CHARACTERS_MAX),
      ...legendLines(card, colors),
      ...(card.columns.length > 0 && options.page ? [colors.dim("    report.html explains each column")] : []),
    ],
    ...briefNotes(report, whole, result, options, colors),
    report.reconciliation.unresolved.length > 0 ? keyLines(report, colors) : [],
    fitLines(report, colors),
    linesOf([...knownLines(report, CHANGES_SHOWN_MAX, true), ...toleratedLines(report, options, colors)]),
    [
      ...linesOf(failures.map((one) => causeLine(one.failure, options, colors))),
      ...(isAskedInList ? asked.flat() : questions.flatMap((one) => questionHead(one, options.width, colors))),
    ],
    [
      ...(options.page === undefined ? [] : [`report: ${options.page}`]),
      ...(details === undefined ? [] : [`all details: ${details}`]),
      ...linesOf(reasonLines(report, result, true)).map(colors.yellow),
      ...verdictLines(report, result, options, colors),
    ],
  ];
  const texts = blocks.map((lines) => lines.join("\n").replace(/^\n+|\n+$/g, ""));
  return `${texts.filter(Boolean).join("\n\n")}\n`;
}

function failureLines(
  report: Report,
  { failure, number, answers }: NumberedFailure,
  options: TerminalOptions,
  colors: Colors,
): Lines {
  // Omit the answer `known`, because the CLI prints that hint once for all failures.
  const own = answers.filter(({ word }) => word !== "known");
  return [
    ...worstLines(failure, FAILURE_LINES_MAX, options, colors).slice(0, -1),
    ...answerLines(answerCommands(report, { number, answers: own }), options.width),
  ];
}

/** Lists the findings that do not fail the run. With `--against`, `knownLines` lists a journey's old failures. */
function toleratedLines(report: Report, options: TerminalOptions, colors: Colors): Lines {
  const causes = toldCauses(report)
    .filter((one) => !isOnlyAssumed(report, one))
    .filter(({ isAdvice, isKnown }) => isAdvice || (isKnown && !(report.against && isJourneyRun(report))));
  const lines = causes.map((one) => causeLine(one, options, colors));
  return [...few(lines, SHOWN_MAX.tolerated, "accepted failure"), ...limitLines(report, colors)];
}
