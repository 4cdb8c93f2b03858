/**
 * Formats a run's open questions, which ask the user whether a suspicious write counts as an effect. Every format
 * prints them in full.
 */

import { sourceText } from "../../core/source-line.ts";
import type { Report } from "../report.ts";
import type { ReportedTrace } from "../reported-trace.ts";
import { traceLines } from "./failures/trace-text.ts";
import { repeatTable, shownChoices } from "./repeat-table.ts";

export type Warning = NonNullable<Report["weakEvidence"]>[number];

export function isQuestion({ name, harms }: Warning): boolean {
  return name !== undefined && harms !== undefined;
}

export function questionsOf({ weakEvidence = [] }: Report): readonly Warning[] {
  return weakEvidence.filter(isQuestion);
}

/** Splits merged questions back into the originals, each about one table, column, or route. */
export function singleQuestions(warnings: readonly Warning[] = []): readonly Warning[] {
  return warnings.filter(isQuestion).flatMap((one) => one.joins ?? one);
}

/** Explains a likely defect or an incomplete repair, and what to change. The result is empty for any other question. */
export function likelyFacts({ repeat, incomplete }: Warning): readonly (readonly [label: string, text: string])[] {
  if (incomplete)
    return [
      ["improved", incomplete.improved],
      ...incomplete.remains.map((text) => ["still wrong", text] as const),
      ...(incomplete.source ? [["code", sourceText(incomplete.source)] as const] : []),
      ["to finish", `${incomplete.repair.title}. ${incomplete.repair.text}`],
    ];
  if (repeat?.likely === undefined) return [];
  const { sign, repair } = repeat.likely;
  return [
    ["likely a defect", sign],
    ["repair", repair.title],
    ["how", repair.text],
  ];
}

/** The trace of a likely defect, or of the worst that an incomplete repair leaves. */
export function traceOfQuestion({ repeat, incomplete }: Warning): ReportedTrace | undefined {
  return (incomplete ?? repeat?.likely)?.trace;
}

/** How many of the `likelyFacts` come before the evidence. The others say what to change. */
export function leadingFactCount(question: Warning): number {
  return question.incomplete ? likelyFacts(question).length - 1 : 1;
}

/** Formats a question with its evidence. Below it are the possible answers, as lines to add to the target file. */
export function questionLines(question: Warning, number?: number): readonly string[] {
  const facts = likelyFacts(question).map(([label, text]) => `${label}: ${text}`);
  const details = facts.toSpliced(leadingFactCount(question), 0, ...evidenceLines(question));
  return [
    `question: ${question.message}${numberText(number)}`,
    ...details.map((line) => `  ${line}`),
    ...answerLines(shownChoices(question)),
  ];
}

/** Formats a finding's number. It goes at the end of the first line, because scripts match that line's start. */
export function numberText(number: number | undefined): string {
  return number === undefined ? "" : `  [${number}]`;
}

/** Prints each answer after its description, in two columns. If one line is too wide, all answers use two lines. */
export function answerLines(answers: Warning["choices"], width = Infinity): readonly string[] {
  const whenWidth = Math.max(0, ...answers.map(({ when }) => when.length)) + 1;
  const aligned = answers.map(({ when, line }) => `  ${`${when}:`.padEnd(whenWidth)} ${line}`);
  if (aligned.every(({ length }) => length <= width)) return aligned;
  return answers.flatMap(({ when, line }) => [`  ${when}:`, `    ${line}`]);
}

/**
 * Returns the evidence for a question: the trace of a likely defect, or the table of the routes that execute a repeated
 * request again.
 */
export function evidenceLines(question: Warning): readonly string[] {
  const trace = traceOfQuestion(question);
  if (trace) return traceLines(trace);
  const rows = repeatTable(question);
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)));
  return rows.map((row) => `  ${row.map((text, at) => text.padEnd(widths[at] ?? 0)).join("  ")}`.trimEnd());
}
