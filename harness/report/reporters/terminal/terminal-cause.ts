/**
 * Formats one failure for the terminal, like a compiler's error: the harm, the code, the steps that matter, the repair,
 * and one command.
 */
import { escaped } from "../../../core/escaped.ts";
import { lineText } from "../../../core/source-line.ts";
import { truncated } from "../../../core/truncated.ts";
import { variableOf } from "../../failures/curl.ts";
import type { Excerpt } from "../../failures/excerpt.ts";
import type { Report, ReportedViolation } from "../../report.ts";
import { counted } from "../counted.ts";
import { adviceLines, factLines, scriptLines, shortAdviceLines } from "../failures/advice-lines.ts";
import { codeLines } from "../failures/code-lines.ts";
import { sourceOf } from "../failures/failure-source.ts";
import { violationLines } from "../failures/failure-text.ts";
import { commandLines, type Line, mainCommandOf, requirementText, shownFailure } from "../failures/shown-failure.ts";
import {
  headlinePrefix,
  limitText,
  permitText,
  plainHeadline,
  standingText,
  type ToldCause,
  toldCauses,
} from "../failures/told-causes.ts";
import { headlineOf } from "../html/headline.ts";
import { numberText } from "../questions.ts";
import { type Colors, MARKS, mark } from "./terminal-style.ts";
import { hanging, LINE_CHARACTERS_MAX } from "./wrapped.ts";

export interface CauseOptions {
  /** Names of each caller's headers. The curl commands need their values. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  /** The path of report.html. Absent if the file is not written. */
  readonly page?: string;
  /** Whether to show all details and commands of a failure, as `--verbose` does. */
  readonly hasAllCommands?: boolean;
  /** The number of columns of the terminal. */
  readonly width?: number | undefined;
  /** The command that checks the saved failures of journeys. Absent if the run has saved none. */
  readonly again?: string | undefined;
  /** Absent when a client is tested. */
  readonly excerpts?: readonly Excerpt[];
}

export function causeLines(cause: ToldCause, options: CauseOptions, colors: Colors): readonly string[] {
  const isVerbose = options.hasAllCommands;
  // Verbose output is for searching, so its sentences stay on one line.
  const width = isVerbose ? Infinity : (options.width ?? LINE_CHARACTERS_MAX);
  const shown = shownFailure(cause);
  const wrapped = (lines: readonly Line[]) => lines.flatMap(([label, text]) => hanging(labelOf(label), text, width));
  const paint = { mark: colors.red, fault: colors.yellow, dim: colors.dim };
  const steps = violationLines(shown, paint, isVerbose ? undefined : width - 2);
  const code = codeLines(cause.code).map((line) =>
    line.startsWith(">") ? colors.bold(`    ${line}`) : colors.dim(truncated(`    ${line}`, width - 1)),
  );
  return [
    colors.bold(causeHeadline(cause, options, colors)) + numberText(cause.number),
    ...(shown.route || headline(cause, options).endsWith(shown.message.slice(1))
      ? []
      : hanging("    ", shown.message, width)),
    ...wrapped([...keyLines(shown), ...factLines(cause)]),
    ...code,
    "",
    ...steps.map((line) => `${shown.trace ? "  " : "    "}${line}`.trimEnd()),
    "",
    ...wrapped(isVerbose ? adviceLines(shown) : shortAdviceLines(shown)),
    // A user copies these lines, so they are not wrapped.
    ...(permitText(shown) === "" ? [] : [`    ${permitText(shown)}`]),
    ...labelled(options.page === undefined ? [] : scriptLines(cause.lead, options.page)),
    ...labelled(isVerbose ? referenceLines(cause, options) : [commandOf(cause, options)]),
    "",
  ];
}

function keyLines({ key, trace }: ReportedViolation): readonly Line[] {
  return key === null || trace ? [] : [["key", key]];
}

/** The one command with which the user checks a repair. */
function commandOf({ lead, target }: ToldCause, { again }: CauseOptions): Line {
  return again && target && lead.route ? ["check", again] : mainCommandOf(lead);
}

/** Lists the ids by which to look up the failure in the manual or pass it to commands, and all its commands. */
function referenceLines(cause: ToldCause, { page, again }: CauseOptions): readonly Line[] {
  const { title, lead, others, scenarios, target } = cause;
  const commands = commandLines(lead, target);
  if (lead.route) return again && target ? [["check", again], ...commands] : commands;
  return [
    ["violates", `${lead.invariant}: ${title}`],
    ["found in", `${lead.scenario}${requirementText(cause)}`],
    ["seen in", `${counted(scenarios.length, "scenario")}${alsoText(lead, others)}`],
    ...commands,
    ...(page === undefined ? [] : [["page", `${page}#${lead.id}`] as const]),
  ];
}

function labelled(lines: readonly Line[]): string[] {
  return lines.map(([label, text]) => labelOf(label) + text);
}

function labelOf(label: string): string {
  return `    ${label.padEnd(9)} `;
}

function causeHeadline(cause: ToldCause, options: CauseOptions, colors: Colors): string {
  const words = cause.lead.route ? cause.title : headline(cause, options);
  return `${markOf(cause, colors)} ${headlinePrefix(cause)}${words}${standingText(cause)}`;
}

export function causeLine(cause: ToldCause, options: CauseOptions, colors: Colors): string {
  const [line] = sourceOf(cause) ?? [];
  return causeHeadline(cause, options, colors) + (line ? ` at ${lineText(line)}` : "") + numberText(cause.number);
}

export function limitLines({ limits = [] }: Report, colors: Colors): readonly string[] {
  const label = colors.yellow(`${MARKS.inconclusive} documented limit`);
  return limits.map((limit) => `${label}  ${limit.harm}, ${limit.when}: ${limitText(limit)}`);
}

export function secretLines(report: Report, { callerHeaders }: CauseOptions, colors: Colors): readonly string[] {
  if (toldCauses(report).every((cause) => shownFailure(cause).trace?.curl === undefined)) return [];
  const variables = Object.entries(callerHeaders).flatMap(([caller, names]) =>
    names.map((name) => variableOf(caller, name)),
  );
  if (variables.length === 0) return [];
  return [
    colors.dim(`The curl commands take the users' secrets from these environment variables: ${variables.join(", ")}`),
    "",
  ];
}

function headline(cause: ToldCause, { excerpts }: CauseOptions): string {
  if (excerpts === undefined) return plainHeadline(cause);
  return escaped(
    headlineOf(shownFailure(cause), excerpts.find(({ violation }) => violation === cause.lead.id) ?? null),
  );
}

function markOf({ isAdvice, isKnown }: ToldCause, colors: Colors): string {
  return mark(isAdvice || isKnown ? "known" : "fail", colors);
}

function alsoText({ invariant }: ReportedViolation, others: readonly ReportedViolation[]): string {
  const broken = [...new Set(others.map((one) => one.invariant))].filter((id) => id !== invariant);
  return broken.length === 0 ? "" : `; also violates ${broken.join(", ")}`;
}
