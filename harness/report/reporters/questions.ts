/** The open questions of a run: writes that are harm if they are effects. Every format prints each of them in full. */
import type { Report } from "../report.ts";

export type Warning = NonNullable<Report["weakEvidence"]>[number];

export function isQuestion({ name, harms }: Warning): boolean {
  return name !== undefined && harms !== undefined;
}

export function questionsOf({ weakEvidence = [] }: Report): readonly Warning[] {
  return weakEvidence.filter(isQuestion);
}

/** The questions as they were before they were joined: each about one place. */
export function singleQuestions(warnings: readonly Warning[] = []): readonly Warning[] {
  return warnings.filter(isQuestion).flatMap((one) => one.joins ?? one);
}

/** The question, and below it each line of the target file that settles it. */
export function questionLines({ message, choices }: Warning): readonly string[] {
  const width = Math.max(0, ...choices.map(({ when }) => when.length)) + 1;
  return [`question: ${message}`, ...choices.map(({ when, line }) => `  ${`${when}:`.padEnd(width)} ${line}`)];
}
