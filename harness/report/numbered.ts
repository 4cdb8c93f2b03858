/** Numbers the new failures and the questions of a report, and lists the answers that `idemproof accept` takes for each. */

import { firstOfEach } from "../core/grouped.ts";
import { shellWord } from "../core/shell-word.ts";
import type { Report } from "./report.ts";
import { type ToldCause, toldCauses } from "./reporters/failures/told-causes.ts";
import { questionsOf, type Warning } from "./reporters/questions.ts";

export interface Answer {
  /** What the user types after the number. */
  readonly word: string;
  /** When the answer fits, such as "if it is a log". */
  readonly when: string;
  /** The route, table, or call that it is about. */
  readonly subject: string;
  /** The line to add to the target file. Answers without one edit the known failures (`known`) or the snapshot. */
  readonly line?: string | undefined;
}

interface Numbered {
  readonly number: number;
  /** One answer for each distinct word. `allAnswers` has one for each word and subject. */
  readonly answers: readonly Answer[];
  readonly allAnswers: readonly Answer[];
}

export type NumberedFailure = Numbered & { readonly failure: ToldCause };
export type NumberedQuestion = Numbered & { readonly question: Warning };
export type NumberedFinding = NumberedFailure | NumberedQuestion;

/** All causes in reading order. Those that fail the run come first, and have their numbers. */
export function numberedCauses(report: Report): readonly ToldCause[] {
  return toldCauses(report).map((one, index) => (one.isAdvice || one.isKnown ? one : { ...one, number: index + 1 }));
}

export function numberedFindings(report: Report): readonly NumberedFinding[] {
  const failures = numberedCauses(report).filter(({ number }) => number !== undefined);
  return [
    ...failures.map((failure) => ({ failure, allAnswers: answersToFailure(failure) })),
    ...questionsOf(report).map((question) => ({ question, allAnswers: answersToQuestion(question) })),
  ].map((one, index) => ({ ...one, number: index + 1, answers: firstOfEach(one.allAnswers, ({ word }) => word) }));
}

export function numberedQuestions(report: Report): readonly NumberedQuestion[] {
  return numberedFindings(report).filter((one) => "question" in one);
}

/** Each answer to a finding, with the command that gives it. Empty if the run had no target file. */
export function answerCommands(
  report: Report,
  { number, answers, allAnswers = [] }: Pick<Numbered, "number" | "answers"> & Partial<Numbered>,
): Warning["choices"] {
  const isOfSeveral = allAnswers.some(({ subject }) => subject !== answers[0]?.subject);
  const forOne = (isOfSeveral ? answers.slice(0, 1) : []).map(({ word, subject }) => ({
    when: "to answer for only one, for example",
    word: `${word} --only ${shellWord(subject)}`,
  }));
  return [...answers, ...forOne].flatMap(({ when, word }) => {
    const line = acceptCommandOf(report, number, word);
    return line === undefined ? [] : { when, line };
  });
}

/** Undefined if the run had no target file, such as a run with `--url`. */
export function acceptCommandOf({ recipe }: Report, number: number, word: string): string | undefined {
  const [, program, path] = /^(.*?) again (.*?[/\\]report\.json'?)/.exec(recipe?.command ?? "") ?? [];
  if (recipe?.source.kind !== "file" || path === undefined) return undefined;
  const report = /^reports[/\\]latest[/\\]/.test(path) ? [] : ["--report", path];
  return [program, "accept", number, word, ...report].join(" ");
}

function answersToFailure({ lead: { route, operation = "" } }: ToldCause): readonly Answer[] {
  const subject = route?.name ?? operation;
  const known = { word: "known", when: "to let the run pass until you repair it", subject };
  return route?.regression ? [known, { ...INTENDED, subject, ...route.regression }] : [known];
}

const INTENDED = { word: "intended", when: "if you intend this change" };

/** Lists a question's answers. If a word would have two meanings, each gets a letter instead, and shows its line. */
function answersToQuestion(question: Warning): readonly Answer[] {
  const all = (question.joins ?? [question]).flatMap(
    ({ name = "", choices, repeat, changedRoute, incomplete }): Answer[] => [
      ...choices.map((choice) => ({ ...choice, word: wordOf(choice.line), subject: name })),
      ...(repeat ? [{ word: "later", when: "to let the run pass, and decide later", subject: name }] : []),
      ...(changedRoute ? [{ ...INTENDED, subject: changedRoute }] : []),
      ...(incomplete && !repeat
        ? [{ word: "known", when: "to accept what remains, until you finish it", subject: name }]
        : []),
    ],
  );
  const isUnclear = ({ word, when }: Answer) => !word || all.some((one) => one.word === word && one.when !== when);
  const meanings = [...new Set(all.filter(isUnclear).map(({ when }) => when))];
  const letterOf = ({ when }: Answer): string => (10 + meanings.indexOf(when)).toString(36);
  return all.map((one) => (isUnclear(one) ? { ...one, word: letterOf(one), when: `${one.when} (${one.line})` } : one));
}

/**
 * The answer word for a setting: its value if that is text, such as `once-per-user`, or else its name, such as
 * `ignore`. A number gives both: `comesBackMs=60000`. Empty if the word would need shell quotes.
 */
function wordOf(line: string): string {
  const [, inner] = /^"?(?:journeys|dependencies)\.[^.]+\.(\w+)/.exec(line) ?? [];
  const [, last, value = ""] = /(\w*)"?: (\[.*\]|[^:]*?|once per .*?)[ }]*$/.exec(line) ?? [];
  const name = inner ?? last ?? "";
  if (inner && line.endsWith("}")) return inner;
  if (value === "false" || value === "[]") return `no-${name}`;
  if (/^\d/.test(value)) return `${name}=${value}`;
  if (value === "true" || !/^[a-z]/.test(value)) return name;
  const word = value.replace(/,? /g, "-");
  return /^[\w.:/-]+$/.test(word) ? word : "";
}
