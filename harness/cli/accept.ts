/** `idemproof accept [numbers... | all] [answer]`: answers the numbered failures and questions of the last run. */

import { existsSync } from "node:fs";
import { Command } from "commander";
import { accept, type Change, type Decision } from "../api/accept/accept.ts";
import { acceptAll } from "../api/accept/all-failures.ts";
import { ownCommand } from "../api/own-command.ts";
import { readWholeReport } from "../api/reports/report-file.ts";
import { LATEST_REPORT, reportAt } from "../api/reports/report-path.ts";
import { collect } from "../api/terminal/repeatable-options.ts";
import { escaped } from "../core/escaped.ts";
import { Failure } from "../core/fail.ts";
import { truncated } from "../core/truncated.ts";
import { Dialog } from "../init/dialog.ts";
import { plainAnswerOf, scopeOf } from "../model/target/route-answer.ts";
import { type Answer, acceptCommandOf, type NumberedFinding, numberedFindings } from "../report/numbered.ts";
import type { Report } from "../report/report.ts";
import { findingOf } from "../report/reporters/findings.ts";
import { ROUTE_KEY } from "../target-file/schema/dotted-keys.ts";

interface Options {
  readonly reason?: string;
  readonly only?: readonly string[];
  readonly report?: readonly string[];
  readonly output?: string;
}

/** Printed lines are cut to this length, because the entry of a known failure has several hundred characters. */
const LINE_MAX = 160;

export function acceptCommand(): Command {
  return new Command("accept")
    .argument(
      "[words...]",
      "the numbers of findings, and then their answer. Without them, it lists the findings, and asks on a terminal. `known` lets the run pass until you repair a failure. `intended` saves a route's changed behaviour. `all` accepts every failure, and drops the known ones that are fixed. `all later` accepts every repeat that is no likely defect",
    )
    .option("--reason <text>", "why you accept it, for those who review the change")
    .option("--only <name>", "answer for only this route or table of a question (repeatable)", collect)
    .option(
      "--report <path>",
      `the report that has the findings; with \`all\`, repeatable (default: ${LATEST_REPORT})`,
      collect,
    )
    .option("--output <file>", "with `all`: update this file of known failures, and leave the target file unchanged")
    .action(acceptFindings);
}

async function acceptFindings(words: readonly string[], options: Options): Promise<void> {
  const paths = (options.report ?? [LATEST_REPORT]).map(reportAt);
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new Failure("usage", `${missing}: found no such file. Run your target first, or add --report`);
  const typed = words.join(" ").trim();
  if (/^all\b/.test(typed) && options.only)
    throw new Failure("usage", "found --only with `all`, expected it with the number of a question");
  if (typed === "all" || typed === "all known") return print(await acceptAll(paths, options));
  const [path = LATEST_REPORT, ...further] = paths;
  if (further.length > 0 || options.output !== undefined)
    throw new Failure(
      "usage",
      `found ${further.length > 0 ? "a second --report" : "--output"}, expected it only with \`accept all\``,
    );
  const report = await readWholeReport(path);
  const all = numberedFindings(report);
  if (typed === "all later") return acceptRepeats(report, path, all, options);
  if (all.length === 0) throw new Failure("usage", `${path}: found no new failure and no question to accept`);
  const [, numbers = "", word = ""] = /^((?:#?\d+(?:[\s,]+|$))*)(.*)$/s.exec(typed) ?? [];
  using dialog = new Dialog(false);
  const named = [...new Set(numbers.match(/\d+/g))].map((number) => all[Number(number) - 1]);
  if (words.length === 0 && !dialog.isAsking) return print(listOf(all));
  if (named.includes(undefined) || (named.length === 0 && word))
    throw usage(`found ${typed}, expected numbers from this list, and then an answer`, all);
  const decisions: Decision[] = [];
  for (const finding of named.length > 0 ? named.filter((one) => one !== undefined) : all)
    decisions.push(...(await decisionsOn(finding, word, options, dialog)));
  print(resultLines(decisions, await accept(report, path, decisions)));
}

/** Skips likely defects, such as a voucher that pays out twice. The user must name each by its number. */
async function acceptRepeats(report: Report, path: string, all: readonly NumberedFinding[], { reason }: Options) {
  const repeats = all.flatMap((finding) =>
    finding.allAnswers.filter(({ word }) => word === "later").map((answer) => ({ finding, answer, reason })),
  );
  const likely = repeats.filter(({ finding }) => "question" in finding && finding.question.repeat?.likely);
  const decisions = repeats.filter((one) => !likely.includes(one));
  const skipped = likely.map(
    ({ finding, answer }) =>
      `not accepted: ${answer.subject}, because it is a likely defect. To accept it: ${acceptCommandOf(report, finding.number, "later")}`,
  );
  print([...skipped, ...resultLines(decisions, decisions.length > 0 ? await accept(report, path, decisions) : [])]);
}

function resultLines(decisions: readonly Decision[], changes: readonly Change[]): readonly string[] {
  const answered = new Set(
    decisions.map(({ finding, answer }) => `${finding.number}. ${answer.subject}: ${answer.word}`),
  );
  const last = changes.length > 0 ? "Review and commit the change. The next run uses it." : "No file has changed.";
  return [...answered, ...changes.flatMap(changeLines), "", last];
}

function print(lines: readonly string[]): void {
  for (const line of lines) process.stdout.write(`${escaped(line)}\n`);
}

async function decisionsOn(finding: NumberedFinding, word: string, { only, reason }: Options, dialog: Dialog) {
  const subjects = [...new Set(finding.allAnswers.map(({ subject }) => subject))];
  const unknown = only?.find((name) => !subjects.includes(name));
  if (unknown !== undefined)
    throw new Failure("usage", `--only: found ${unknown}, expected one of: ${subjects.join(", ")}`);
  if (subjects.length === 0)
    throw usage(`no setting answers ${finding.number}. Its text says what to change`, [finding]);
  const decisions: Decision[] = [];
  const asks = word === "" && dialog.isAsking;
  // Apply the answer only to the subjects for which it is a choice. The other subjects stay unanswered.
  const offering = subjects.filter((one) => finding.allAnswers.some((it) => it.subject === one && it.word === word));
  for (const subject of only ?? (offering.length > 0 ? offering : subjects)) {
    const answers = finding.allAnswers.filter((one) => one.subject === subject);
    const [first] = answers;
    if (asks)
      for (const line of ["", titleOf(finding, subject), ...answerLines(answers)])
        process.stderr.write(`${escaped(line)}\n`);
    const usual = first && (answers.length === 1 || first.word === "known") ? first.word : "";
    const answer = asks
      ? await dialog.optional(`Your answer for ${subject}?`, (typed) => answerFor(typed, answers, finding))
      : answerFor(word || usual, answers, finding);
    const why = answer && asks && reason === undefined ? await dialog.optional("Why?", String) : reason;
    if (answer) decisions.push({ finding, answer, reason: why });
  }
  return decisions;
}

/** Also takes a listed answer with another number, and an unlisted answer for a route, such as `once per :id`. */
function answerFor(typed: string, answers: readonly Answer[], finding: NumberedFinding): Answer {
  const listed = answers.find(({ word }) => word.toLowerCase() === typed.toLowerCase().replaceAll(" ", "-"));
  if (listed) return listed;
  const [, name, amount] = /^(\w+=)(\d\w*)$/.exec(typed) ?? [];
  const example = name && answers.find(({ word }) => word.startsWith(name));
  if (example) return { ...example, word: typed, line: example.line?.replace(/\w+(?=[ }]*$)/, `${amount}`) };
  const ofRoute = answers.find(({ line = "" }) => ROUTE_KEY.test(line.replace(/^"/, "")));
  if (ofRoute?.line && (scopeOf(typed) ?? plainAnswerOf(typed)))
    return { ...ofRoute, word: typed, line: ofRoute.line.replace(/: (?!.*: ).*/, () => `: ${JSON.stringify(typed)}`) };
  const isOfOthers = finding.answers.some(({ word }) => word === typed);
  const fact = isOfOthers ? `${typed} does not fit ${answers[0]?.subject}. Name the others with --only` : undefined;
  throw usage(fact ?? `found ${typed || "no answer"}, expected one of these answers`, [finding]);
}

function usage(problem: string, findings: readonly NumberedFinding[]): Failure {
  return new Failure("usage", [problem, ...listOf(findings)].map(escaped).join("\n"));
}

function listOf(findings: readonly NumberedFinding[]): readonly string[] {
  const lines = findings.flatMap((one) => [titleOf(one), ...answerLines(one.answers)]);
  const [{ number, answers: [first] = [] } = {}] = findings;
  const example = first ? [`For example: ${ownCommand("accept")} ${number} ${first.word}`] : [];
  return [...lines, ...example];
}

/** With a `subject`, it describes only that part of a question. */
function titleOf(finding: NumberedFinding, subject?: string): string {
  if ("failure" in finding) return `${finding.number}. ${findingOf(finding.failure).headline}`;
  const { message } = finding.question.joins?.find(({ name }) => name === subject) ?? finding.question;
  return `${finding.number}. ${message}`;
}

function answerLines(answers: readonly Answer[]): readonly string[] {
  const width = Math.max(...answers.map(({ word }) => word.length));
  return answers.map(({ word, when }) => `   ${word.padEnd(width)}  ${when}`);
}

function changeLines({ path, removed, added }: Change): readonly string[] {
  const lines = [...removed.map((line) => `- ${line}`), ...added.map((line) => `+ ${line}`)];
  // For a file of known failures, print only the failures. Its other lines only record what was tested.
  const entries = lines.filter((line) => line.includes('"invariant":'));
  return ["", path, ...(entries.length > 0 ? entries : lines).map((line) => truncated(line, LINE_MAX))];
}
