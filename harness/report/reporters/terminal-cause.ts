/** One cause of a failure for the terminal: its headline, its proof, its repair, and the commands that repeat it. */
import { escaped } from "../../core/escaped.ts";
import { variableOf } from "../curl.ts";
import type { Report, ReportedViolation } from "../report.ts";
import type { Story } from "../story.ts";
import { adviceLines } from "./advice-lines.ts";
import { counted } from "./counted.ts";
import { headlineOf } from "./html/headline.ts";
import { interleavingTitle, sideBySide } from "./interleaving-text.ts";
import { type Colors, MARKS, mark } from "./terminal-style.ts";
import { limitText, permitText, plainHeadline, standingText, type ToldCause } from "./told-causes.ts";

export interface CauseOptions {
  /** Names of each caller's headers. The curl commands need their values. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  /** The path of report.html. Left out if none is written. */
  readonly page?: string;
  /** Left out for a client. */
  readonly stories?: readonly Story[];
}

/** The width of one request in an interleaving. */
const COLUMN_CHARACTERS = 66;

export function causeLines(cause: ToldCause, options: CauseOptions, colors: Colors): readonly string[] {
  const { title, lead, others, scenarios } = cause;
  return [
    colors.bold(headline(cause, options)),
    `${markOf(cause, colors)} ${lead.invariant}  ${title}${standingText(cause)}`,
    ...failure(lead, colors),
    ...(options.page === undefined ? [] : [`    picture   ${options.page}#${lead.id}`]),
    ...(permitText(lead) === "" ? [] : [`    ${permitText(lead)}`]),
    `    seen in   ${counted(scenarios.length, "scenario")}${alsoText(lead, others)}`,
    "",
  ];
}

export function causeLine(cause: ToldCause, options: CauseOptions, colors: Colors): string {
  const { id, scenario } = cause.lead;
  return `${markOf(cause, colors)} ${headline(cause, options)}${standingText(cause)}: ${id} in ${scenario}`;
}

export function limitLines({ limits = [] }: Report, colors: Colors): readonly string[] {
  const label = colors.yellow(`${MARKS.inconclusive} documented limit`);
  return limits.map((limit) => `${label}  ${limit.harm}, ${limit.when}: ${limitText(limit)}`);
}

export function secretLines({ callerHeaders }: CauseOptions, colors: Colors): readonly string[] {
  const variables = Object.entries(callerHeaders).flatMap(([caller, names]) =>
    names.map((name) => variableOf(caller, name)),
  );
  if (variables.length === 0) return [];
  return [
    colors.dim(`The curl commands take the callers' secrets from these environment variables: ${variables.join(", ")}`),
    "",
  ];
}

function headline(cause: ToldCause, { stories }: CauseOptions): string {
  if (stories === undefined) return plainHeadline(cause);
  return escaped(headlineOf(cause.lead, stories.find(({ violation }) => violation === cause.lead.id) ?? null));
}

function markOf({ isAdvice, isKnown }: ToldCause, colors: Colors): string {
  return mark(isAdvice || isKnown ? "known" : "fail", colors);
}

function alsoText({ invariant }: ReportedViolation, others: readonly ReportedViolation[]): string {
  const broken = [...new Set(others.map((one) => one.invariant))].filter((id) => id !== invariant);
  return broken.length === 0 ? "" : `; also violates ${broken.join(", ")}`;
}

function failure(violation: ReportedViolation, colors: Colors): string[] {
  return [
    `  in ${violation.scenario}${violation.requirement === "" ? "" : `: ${violation.requirement}`}`,
    `    ${violation.message}`,
    ...(violation.order === undefined
      ? []
      : [
          `    ${interleavingTitle(violation.order)}`,
          "",
          ...sideBySide(violation.order, COLUMN_CHARACTERS).map((line) => `      ${line}`),
          "",
        ]),
    `    expected  ${violation.expected}`,
    `    actual    ${violation.actual}`,
    ...(violation.key === null ? [] : [`    key       ${violation.key}`]),
    ...violation.witnesses.map(
      ({ id, request, invokedAt, completedAt, outcome }) =>
        `    ${colors.dim(`${seconds(invokedAt)} to ${completedAt === null ? "?" : seconds(completedAt)}`)}  ${id}  ${request}  ${outcome}`,
    ),
    ...curlsOf(violation).map((curl) => `    ${curl}`),
    ...adviceLines(violation).map(([label, text]) => `    ${label.padEnd(10)}${text}`),
    `    again     ${violation.repeat}`,
    ...(violation.replay === "" ? [] : [`    replay    ${violation.replay}`]),
  ];
}

/** Two of the curl commands. If the attempts sent different requests, the two differ in more than the replica. */
function curlsOf({ witnesses }: ReportedViolation): readonly string[] {
  const [first, ...others] = witnesses.flatMap(({ curl }) => curl || []);
  if (first === undefined) return [];
  const another = others.find((curl) => withoutHost(curl) !== withoutHost(first)) ?? others[0];
  return another === undefined ? [first] : [first, another];
}

function withoutHost(curl: string): string {
  return curl.replace(/https?:\/\/[^/']+/, "");
}

function seconds(micros: number): string {
  return `${(micros / 1_000_000).toFixed(4)} s`;
}
