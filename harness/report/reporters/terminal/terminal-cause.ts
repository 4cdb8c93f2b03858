/**
 * Formats one failure cause for the terminal: its headline, trigger conditions, trace, repair, and the commands that
 * reproduce it.
 */
import { escaped } from "../../../core/escaped.ts";
import { lineText } from "../../../core/source-line.ts";
import { variableOf } from "../../failures/curl.ts";
import type { Excerpt } from "../../failures/excerpt.ts";
import type { Report, ReportedViolation } from "../../report.ts";
import { counted } from "../counted.ts";
import { adviceLines, routeFailureLines, scriptLines, triggerLines } from "../failures/advice-lines.ts";
import { violationLines } from "../failures/failure-text.ts";
import { commandLines, type Line, mainCommandOf, requirementText, shownFailure } from "../failures/shown-failure.ts";
import {
  limitText,
  partPrefix,
  permitText,
  plainHeadline,
  standingText,
  type ToldCause,
  toldCauses,
} from "../failures/told-causes.ts";
import { headlineOf } from "../html/headline.ts";
import { type Colors, MARKS, mark } from "./terminal-style.ts";

export interface CauseOptions {
  /** Names of each caller's headers. The curl commands need their values. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  /** The path of report.html. Absent if the file is not written. */
  readonly page?: string;
  /** Whether to show all commands of a failure instead of only the main one. */
  readonly hasAllCommands?: boolean;
  /** Absent when a client is tested. */
  readonly excerpts?: readonly Excerpt[];
}

export function causeLines(cause: ToldCause, options: CauseOptions, colors: Colors): readonly string[] {
  const { title, lead, others, scenarios, target } = cause;
  const shown = shownFailure(cause);
  const shownLines = violationLines(shown, { mark: colors.red, fault: colors.yellow, dim: colors.dim });
  const commands = [
    ...(options.page === undefined ? [] : scriptLines(lead, options.page)),
    ...(options.hasAllCommands ? commandLines(lead, target) : [mainCommandOf(lead)]),
  ];
  if (shown.route)
    return [
      `${markOf(cause, colors)} ${colors.bold(partPrefix(cause) + title)}${standingText(cause)}`,
      ...labelled(routeFailureLines(cause, shown.route)),
      "",
      ...shownLines.map((line) => `  ${line}`.trimEnd()),
      "",
      ...labelled(shown.advice ? adviceLines(shown) : []),
      ...(permitText(shown) === "" ? [] : [`    ${permitText(shown)}`]),
      ...labelled(commands),
      "",
    ];
  return [
    colors.bold(partPrefix(cause) + headline(cause, options)),
    `${markOf(cause, colors)} ${shown.invariant}  ${title}${standingText(cause)}`,
    `    ${shown.message}`,
    ...labelled([["expected", shown.expected], ["actual", shown.actual], ...triggerLines(cause)]),
    ...(shown.trace === undefined
      ? [...labelled(shown.key === null ? [] : [["key", shown.key]]), ...shownLines.map((line) => `    ${line}`)]
      : ["", ...shownLines.map((line) => `  ${line}`.trimEnd()), ""]),
    ...labelled(adviceLines(shown)),
    ...(permitText(shown) === "" ? [] : [`    ${permitText(shown)}`]),
    ...labelled([
      ["found in", `${lead.scenario}${requirementText(cause)}`],
      ["seen in", `${counted(scenarios.length, "scenario")}${alsoText(lead, others)}`],
      ...commands,
      ...(options.page === undefined ? [] : [["page", `${options.page}#${lead.id}`] as const]),
    ]),
    "",
  ];
}

export function labelled(lines: readonly Line[]): string[] {
  return lines.map(([label, text]) => `    ${label.padEnd(9)} ${text}`);
}

export function causeHeadline(cause: ToldCause, options: CauseOptions, colors: Colors): string {
  const { id, scenario, route } = cause.lead;
  const words = route ? cause.title : headline(cause, options);
  return `${markOf(cause, colors)} ${partPrefix(cause)}${words}${standingText(cause)}${route ? "" : `: ${id} in ${scenario}`}`;
}

export function causeLine(cause: ToldCause, options: CauseOptions, colors: Colors): string {
  const [line] = cause.lead.route?.source ?? [];
  return causeHeadline(cause, options, colors) + (line ? ` at ${lineText(line)}` : "");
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
