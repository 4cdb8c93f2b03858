/**
 * Formats a run's open questions, which ask the user whether a suspicious write counts as an effect. Every format
 * prints them in full.
 */
import type { Report } from "../report.ts";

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

/** The question, and below it each line of the target file that settles it. */
export function questionLines({ message, choices }: Warning): readonly string[] {
  const width = Math.max(0, ...choices.map(({ when }) => when.length)) + 1;
  return [`question: ${message}`, ...choices.map(({ when, line }) => `  ${`${when}:`.padEnd(width)} ${line}`)];
}
