/** Answers the open questions of a run as the author of the service would. */
import type { Report } from "../../report/report.ts";
import type { Axes } from "./axes.ts";
import { blueprintOf } from "./service/blueprint.ts";
import { namerOf } from "./service/names.ts";

/** The lists `tables.count` and `tables.ignore`. */
export interface Answers {
  readonly count: readonly string[];
  readonly ignore: readonly string[];
}

/** The tables and columns that a report asks about. */
export function questionsOf({ weakEvidence = [] }: Pick<Report, "weakEvidence">): readonly string[] {
  return weakEvidence.flatMap(({ name, harms }) => (name !== undefined && harms !== undefined ? [name] : []));
}

export function answersTo(questions: readonly string[], axes: Axes): Answers {
  const { parts } = blueprintOf(axes);
  const isEffect = (question: string): boolean =>
    parts.some(({ effects = [] }) => effects.some((name) => isAbout(question, name, axes))) &&
    !parts.some(({ logs = [] }) => logs.some((name) => isAbout(question, name, axes)));
  return { count: questions.filter(isEffect), ignore: questions.filter((question) => !isEffect(question)) };
}

export function isAboutRequestLog(question: string, axes: Axes): boolean {
  return isAbout(question, "{request_log}", axes);
}

/** A question may add a schema, a partition, a column, or a path within JSON to the name. */
function isAbout(question: string, name: string, axes: Axes): boolean {
  const words = question.split(/\W+/).map((word) => word.replace(/_p\d$/, ""));
  return namerOf(axes.NAMES)(name)
    .split(".")
    .every((word) => words.includes(word));
}

/** A history as it would be if its target file had these answers. */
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
