/**
 * The report for the terminal. Every failure is shown in full, and the summary comes last, where the reader looks
 * first.
 */
import pc from "picocolors";
import { variableOf } from "../curl.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { adviceLines } from "./advice-lines.ts";
import { counted } from "./counted.ts";
import { foldedSkips } from "./folded-skips.ts";
import { knownLines } from "./known-text.ts";
import { orderTitle, sideBySide } from "./order-text.ts";
import { printable } from "./printable.ts";
import { countsText, knownText } from "./reconciled-keys.ts";
import { remarksOf, remarkText } from "./remarks.ts";
import { limitText, permitText, toldCauses } from "./told-causes.ts";

type Colors = ReturnType<typeof pc.createColors>;
type Verdict = Report["verdict"];

const MARKS: Record<Verdict, string> = { pass: "✓", fail: "✗", inconclusive: "?", skip: "–" };
/** The width of one request in an order of statements. */
const COLUMN_CHARACTERS = 66;
const UNRESOLVED_SHOWN_MAX = 10;
/** A longer reason is shown once, and then named by the scenario that has it. */
const REPEATED_CHARACTERS_MAX = 80;

export interface TerminalOptions {
  readonly color: boolean;
  /** Names of each caller's headers. The curl commands need their values. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  /** The path of report.html. Left out if none is written. */
  readonly page?: string;
}

export function terminalReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const lines = [
    ...head(report, colors),
    ...scenarios(report, colors),
    ...invariants(report, colors),
    ...failures(report, options, colors),
    ...keys(report, colors),
    ...knownLines(report).map((line) => colors.bold(line)),
    ...summary(report, colors),
  ];
  return `${lines.join("\n")}\n`;
}

function head(report: Report, colors: Colors): string[] {
  const { target, contract, seed, race, books, notes, starts } = report;
  const lines = [
    `${colors.bold(`idemproof ${target}`)}  contract ${contract}, ${starts ? counted(starts.length, "start") : `seed ${seed}`}`,
  ];
  if (!books.effects) {
    lines.push(
      colors.yellow(
        "no books: this run did not check what really took effect, and skipped the invariants about effects",
      ),
    );
  }
  if (race) lines.push(raceLine(race));
  lines.push(...remarksOf(report).map(remarkText));
  for (const note of notes) lines.push(colors.yellow(`note: ${note}`));
  return [...lines, ""];
}

function raceLine(race: NonNullable<Report["race"]>): string {
  const { medianArrivalSpreadMicros: arrival, medianReleaseSpreadMicros: release } = race;
  const spread = arrival === null ? `released within ${release} µs` : `arrived within ${arrival} µs`;
  return `${counted(race.bursts, "burst")}, ${race.overlapped} overlapped, ${spread}, ${race.medianInFlight} in flight (medians)`;
}

function scenarios(report: Report, colors: Colors): string[] {
  const shownAt = new Map<string, string>();
  const played = report.scenarios.filter(({ verdict }) => verdict !== "skip");
  const lines = played.map(({ id, verdict, attempts, reasons, failed }) => {
    const why =
      verdict === "fail"
        ? failed.join(", ")
        : verdict === "pass"
          ? [`${attempts} attempts`, ...reasons].join("; not checked: ")
          : shownOnce(reasons[0] ?? "", id, shownAt);
    return `  ${mark(verdict, colors)} ${id.padEnd(width(report.scenarios))}  ${colors.dim(why)}`;
  });
  const skips = foldedSkips(report).map((line) => `  ${mark("skip", colors)} ${colors.dim(line)}`);
  return [colors.bold("Scenarios"), ...lines, ...skips, ...ordersText(report), ""];
}

/** Every order that was played is a pass that needs no luck. */
function ordersText({ orders = [] }: Report): string[] {
  const played = orders.reduce((sum, one) => sum + one.played, 0);
  if (played === 0) return [];
  const least = Math.min(...orders.filter((one) => one.played > 0).map(({ switches }) => switches ?? Infinity));
  const which = least === Infinity ? "every order" : `every order with at most ${counted(least, "switch", "switches")}`;
  return [
    `  ${counted(played, "order")} of statements played${least < 0 ? "" : `: ${which}`}; explore plays all of them`,
  ];
}

/** What the lab lacks for one scenario, it often lacks for several. */
function shownOnce(reason: string, id: string, shownAt: Map<string, string>): string {
  const first = shownAt.get(reason);
  if (first === undefined) shownAt.set(reason, id);
  return first === undefined || reason.length <= REPEATED_CHARACTERS_MAX ? reason : `same as ${first}`;
}

function invariants(report: Report, colors: Colors): string[] {
  const lines = report.invariants.map(({ id, verdict, level, checked, violationCount, reasons }) => {
    const why =
      verdict === "fail"
        ? `${counted(violationCount, "violation")} in ${checked} checked${level === "must" ? "" : ` (level ${level}: does not fail the run)`}`
        : verdict === "pass"
          ? `${checked} checked`
          : (reasons[0] ?? "");
    return `  ${mark(verdict, colors)} ${id.padEnd(width(report.invariants))}  ${colors.dim(why)}`;
  });
  return [colors.bold("Invariants"), ...lines, ""];
}

export function failures(report: Report, { callerHeaders, page }: TerminalOptions, colors: Colors): string[] {
  const limits = (report.limits ?? []).map(
    (limit) =>
      `${colors.yellow(`${MARKS.inconclusive} documented limit`)}  ${limit.harm}, ${limit.when}: ${limitText(limit)}`,
  );
  const causes = toldCauses(report);
  if (causes.length === 0) return limits.length === 0 ? [] : [...limits, ""];
  const lines = causes.flatMap(({ title, lead, others, isAdvice }) => [
    `${colors.red(`${MARKS.fail} ${lead.invariant}`)}  ${title}${isAdvice ? " (a recommendation)" : ""}`,
    ...failure(lead, colors),
    ...(page === undefined ? [] : [`    picture   ${page}#${lead.id}`]),
    ...(permitText(lead) === "" ? [] : [`    ${permitText(lead)}`]),
    ...(others.length === 0
      ? []
      : [`    ${counted(others.length, "more violation")} with this cause${alsoText(lead, others)}`]),
    "",
  ]);
  lines.push(...limits, ...(limits.length === 0 ? [] : [""]));
  const variables = Object.entries(callerHeaders).flatMap(([caller, names]) =>
    names.map((name) => variableOf(caller, name)),
  );
  if (variables.length > 0) {
    lines.push(
      colors.dim(
        `The curl commands take the callers' secrets from these environment variables: ${variables.join(", ")}`,
      ),
      "",
    );
  }
  return lines;
}

function alsoText({ invariant }: ReportedViolation, others: readonly ReportedViolation[]): string {
  const broken = [...new Set(others.map((one) => one.invariant))].filter((id) => id !== invariant);
  return broken.length === 0 ? "" : `, also of ${broken.join(", ")}`;
}

function failure(violation: ReportedViolation, colors: Colors): string[] {
  return [
    `  in ${violation.scenario}${violation.requirement === "" ? "" : `: ${violation.requirement}`}`,
    `    ${violation.message}`,
    ...(violation.order === undefined
      ? []
      : [
          `    ${orderTitle(violation.order)}`,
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

function keys({ reconciliation }: Report, colors: Colors): string[] {
  const { unresolved, counts } = reconciliation;
  const shown = unresolved.slice(0, UNRESOLVED_SHOWN_MAX);
  const more = counts["unresolved-unknown"] - shown.length;
  return [
    `keys: ${countsText(reconciliation)}`,
    ...shown.map(
      (one) =>
        `  ${colors.yellow(`${MARKS.inconclusive} ${one.reference}`)} in ${one.scenario}, key ${one.key ?? "none"}: ${knownText(one)}`,
    ),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
}

const VERDICT_WORDS = { inconclusive: "inconclusive", skip: "skipped" };

function summary(report: Report, colors: Colors): string[] {
  const count = (verdict: Verdict): number =>
    report.invariants.filter((invariant) => invariant.verdict === verdict).length;
  const violated = report.invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must").length;
  const advised = count("fail") - violated;
  const advice = advised === 0 ? "" : `, ${advised} not as recommended`;
  const counts = `${count("pass")} invariants hold, ${violated} violated${advice}, ${count("inconclusive")} inconclusive, ${count("skip")} skipped`;
  const open = (["inconclusive", "skip"] as const).flatMap((verdict) => {
    const few = report.scenarios.filter((scenario) => scenario.verdict === verdict).length;
    return few === 0 ? [] : [`; ${few} of ${report.scenarios.length} scenarios ${VERDICT_WORDS[verdict]}`];
  });
  const verdict = report.verdict.toUpperCase();
  return [
    ...report.reasons.map((reason) => colors.yellow(`because ${reason}`)),
    `${paint(report.verdict, colors)(colors.bold(verdict))}  ${counts}${open.join("")}; ${report.attempts} attempts in ${(report.durationMs / 1000).toFixed(1)} s`,
  ];
}

function mark(verdict: Verdict, colors: Colors): string {
  return paint(verdict, colors)(MARKS[verdict]);
}

function paint(verdict: Verdict, colors: Colors): (text: string) => string {
  return { pass: colors.green, fail: colors.red, inconclusive: colors.yellow, skip: colors.dim }[verdict];
}

function seconds(micros: number): string {
  return `${(micros / 1_000_000).toFixed(4)} s`;
}

function width(rows: readonly { readonly id: string }[]): number {
  return Math.max(0, ...rows.map(({ id }) => id.length));
}
