/** The report for the terminal with `--verbose`: every scenario, invariant, and failure. The summary comes last. */

import pc from "picocolors";
import { numberedCauses } from "../../numbered.ts";
import { textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { knownLines, resultOf, stateOf } from "../failures/known-text.ts";
import { foldedSkips } from "../gaps/folded-skips.ts";
import { gapsOf } from "../gaps/gaps.ts";
import { keyRows } from "../key-table.ts";
import { printable } from "../printable.ts";
import { proofOfRun } from "../proof-table.ts";
import { remarksOf, remarkText } from "../remarks.ts";
import { allNotes } from "../route-rows.ts";
import { scorecardOf, withoutScorecard } from "../scorecard.ts";
import { selectionLines } from "../selection-lines.ts";
import { stateLines } from "../state-lines.ts";
import { watchedText } from "../watched-text.ts";
import type { Ending } from "./last-line.ts";
import { proofLines } from "./proof-terminal.ts";
import { type CauseOptions, causeLines, limitLines, secretLines } from "./terminal-cause.ts";
import { fitLines } from "./terminal-fit.ts";
import { footnoteLines, gridLines, keyTableLines, legendLines } from "./terminal-scorecard.ts";
import { type Colors, mark } from "./terminal-style.ts";
import {
  checkFigures,
  harmLines,
  keyLines,
  nextStepLines,
  obstacleLines,
  openQuestionLines,
  reasonLines,
  titleLine,
  verdictLines,
} from "./terminal-summary.ts";

/** A reason longer than this is printed only once. Later lines refer to the first scenario that has it. */
const REPEATED_CHARACTERS_MAX = 80;

export interface TerminalOptions extends CauseOptions, Ending {
  readonly color: boolean;
  /** The result that determines the exit code. Default: the verdict after applying `--known`. */
  readonly result?: Report["verdict"] | undefined;
  /** True if the user selected scenarios with `--only` or `--except`. */
  readonly isNarrowed?: boolean;
  /** The command that prints the stored run in full. */
  readonly details?: string;
}

export function terminalReport(given: Report, options: TerminalOptions): string {
  const report = printable(given);
  const colors = pc.createColors(options.color);
  const result = options.result ?? resultOf(report);
  const lines = [
    ...knownLines(report).map((line) => colors.bold(line)),
    ...head(report, options, colors),
    ...scenarios(report, colors),
    ...invariants(report, colors),
    ...gapLines(report, colors),
    ...failures(report, { ...options, hasAllCommands: true }, colors),
    ...harmLines(report, colors),
    ...keyLines(report, colors),
    ...proofLines(proofOfRun(report), colors),
    ...openQuestionLines(report, colors),
    ...(report.verdict === "fail" ? [] : nextStepLines(report, options, colors)),
    ...fitLines(report, colors),
    ...reasonLines(report, result).map(colors.yellow),
    ...verdictLines(report, result, options, colors),
  ];
  return `${lines.join("\n")}\n`;
}

function head(report: Report, options: TerminalOptions, colors: Colors): string[] {
  const notes = allNotes(report);
  const card = scorecardOf(report, true);
  const lines = [
    titleLine(report, colors),
    watchedText(report),
    ...withoutScorecard(report),
    ...gridLines(card, colors),
    ...legendLines(card, colors),
    ...footnoteLines(card),
    ...keyTableLines(keyRows(report), colors),
    ...selectionLines(report, true),
    ...stateLines(report),
    ...obstacleLines(report, options).map((one) => `inconclusive: ${one}`),
  ];
  lines.push(...textsFromParts(report, ({ race }) => (race ? [raceLine(race)] : [])));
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
  const ran = report.scenarios.filter(({ verdict }) => verdict !== "skip");
  const lines = ran.map(({ id, verdict, attempts, reasons, failed }) => {
    const why =
      verdict === "fail"
        ? failed.join(", ")
        : verdict === "pass"
          ? [`${attempts} attempts`, ...reasons].join("; not checked: ")
          : shownOnce(reasons[0] ?? "", id, shownAt);
    return `  ${mark(stateOf(report, verdict, "scenario", id), colors)} ${id.padEnd(width(report.scenarios))}  ${colors.dim(why)}`;
  });
  const skips = textsFromParts(report, foldedSkips).map((line) => `  ${mark("skip", colors)} ${colors.dim(line)}`);
  return [colors.bold("Scenarios"), ...lines, ...skips, ""];
}

/** Replaces a repeated long reason with a reference to its first scenario. Scenarios often share a reason. */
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
    return `  ${mark(stateOf(report, verdict, "invariant", id), colors)} ${id.padEnd(width(report.invariants))}  ${colors.dim(why)}`;
  });
  const sum = `  ${checkFigures(report, resultOf(report))}; ${report.attempts} requests were sent`;
  return [colors.bold("Checks"), ...lines, sum, ""];
}

function gapLines(report: Report, colors: Colors): string[] {
  const { unchecked, inapplicable } = gapsOf(report);
  return [
    ...(unchecked.length > 0 ? [colors.bold("Not checked"), ...unchecked.map((gap) => `  ${gap}`), ""] : []),
    ...(inapplicable.length > 0 ? [`does not apply to this service: ${inapplicable.join("; ")}`, ""] : []),
  ];
}

export function failures(report: Report, options: TerminalOptions, colors: Colors): string[] {
  const limits = limitLines(report, colors);
  const causes = numberedCauses(report);
  return [
    ...causes.flatMap((cause) => causeLines(cause, options, colors)),
    ...(limits.length === 0 ? [] : [...limits, ""]),
    ...(causes.length === 0 ? [] : secretLines(report, options, colors)),
  ];
}

function width(rows: readonly { readonly id: string }[]): number {
  return Math.max(0, ...rows.map(({ id }) => id.length));
}
