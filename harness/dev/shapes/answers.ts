/**
 * A run may ask whether writes to a table are business effects. This module answers for a generated service, as its
 * author would.
 */
import type { Report } from "../../report/report.ts";
import { singleQuestions } from "../../report/reporters/questions.ts";
import type { Axes } from "./axes.ts";
import { blueprintOf } from "./service/blueprint.ts";
import { namerOf } from "./service/names.ts";

/** The values for `tables.count`, `tables.ignore`, and `tables.sometimes` in the target file. */
export interface Answers {
  readonly count: readonly string[];
  readonly ignore: readonly string[];
  /** Omitted if empty, because earlier builds do not know this key. */
  readonly sometimes?: readonly string[];
}

/** The tables and columns that a report asks about. */
export function questionsOf({ weakEvidence = [] }: Pick<Report, "weakEvidence">): readonly string[] {
  return [...new Set(singleQuestions(weakEvidence).flatMap(({ name }) => name ?? []))];
}

export function answersTo(questions: readonly string[], axes: Axes): Answers {
  const { parts } = blueprintOf(axes);
  const namedBy = (list: "effects" | "logs" | "sometimes"): readonly string[] =>
    questions.filter((question) => parts.some((part) => part[list]?.some((name) => isAbout(question, name, axes))));
  const sometimes = namedBy("sometimes");
  const count = namedBy("effects").filter((question) => !namedBy("logs").includes(question));
  const ignore = questions.filter((question) => !count.includes(question) && !sometimes.includes(question));
  return { count, ignore, ...(sometimes.length > 0 && { sometimes }) };
}

export function isAboutRequestLog(question: string, axes: Axes): boolean {
  return isAbout(question, "{request_log}", axes);
}

/** Whether the question is about `name`. It may add a schema, a partition, a column, or a JSON path to the name. */
function isAbout(question: string, name: string, axes: Axes): boolean {
  const words = question.split(/\W+/).map((word) => word.replace(/_p\d$/, ""));
  return namerOf(axes.NAMES)(name)
    .split(".")
    .every((word) => words.includes(word));
}

/** Rewrites the table rules in a history, as if the target file had contained `answers`. */
export function withAnswers(history: string, answers: Answers): string {
  const lines = history.split("\n").map((line) => {
    if (!line.includes('"rules":')) return line;
    const event = JSON.parse(line) as Partial<Record<"reading" | "group", { rules?: object }>>;
    const part = event.reading ?? event.group;
    if (part?.rules) part.rules = { ...part.rules, ...answers };
    return JSON.stringify(event);
  });
  return lines.join("\n");
}
