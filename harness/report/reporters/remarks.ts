/**
 * Collects the remarks that accompany a run's verdict. The terminal, Markdown, and HTML reporters each escape and print
 * this list.
 */

import { fromParts, reportsIn } from "../parts/report-parts.ts";
import { excusedLines } from "../remarks/excused.ts";
import { firstOperationRemarks } from "../remarks/first-operation.ts";
import { interleavingRemarks } from "../remarks/interleaving-remarks.ts";
import { loadRemarks } from "../remarks/load-remarks.ts";
import { repeatRemarks } from "../remarks/repeat-remarks.ts";
import { spendingRemarks } from "../remarks/spending-remarks.ts";
import { omittedIn } from "../remarks/uncalled.ts";
import type { Report } from "../report.ts";
import { searchRemarks } from "../reported-sequence.ts";
import { crashLines } from "./crash-text.ts";
import { fewNames } from "./few-names.ts";
import { isQuestion } from "./questions.ts";
import { TABLES_NAMED_MAX } from "./watched-text.ts";

export interface Remark {
  /**
   * - `crash`: a warning that the service has ended by itself. Every format shows it.
   * - `warning`: the user should decide or change something.
   * - `unwatched`: the run would not detect harm in this store or write. Every format shows it.
   * - `partial`: part of a check was skipped.
   * - `coverage`: how much was checked, such as a measured size.
   * - `detail`: the terminal prints it only with `--verbose`.
   */
  readonly kind: "crash" | "warning" | "unwatched" | "partial" | "coverage" | "detail";
  /** The remark, on a single line. */
  readonly text: string;
  /** Ways to resolve the remark. Each is a line for the target file, or a flag. */
  readonly fixes?: readonly string[];
}

const SOURCES: readonly ((report: Report, whole: Report) => readonly Remark[])[] = [
  // The report of a passing run is short, so each source returns one remark per run, not one per scenario.
  spendingRemarks,
  searchRemarks,
  repeatRemarks,
  loadRemarks,
  firstOperationRemarks,
  interleavingRemarks,
  warningRemarks,
  (part, whole) => omittedIn(part, reportsIn(whole)).map((text) => ({ kind: "unwatched", text })),
  missedRemarks,
  unjudgedRemarks,
  ({ watched: { tables = [] } = {} }) =>
    tables.length > TABLES_NAMED_MAX ? [{ kind: "detail", text: `tables: ${tables.join(", ")}` }] : [],
  (report) => excusedLines(report).map((text) => ({ kind: "detail", text })),
];

/**
 * Lists the trials that missed their fault. They are only details if the report has scorecard cells, whose footnotes
 * name the first such trial.
 */
function missedRemarks({ watched, routes = [] }: Report): readonly Remark[] {
  const kind = routes.some(({ cells }) => cells) ? "detail" : "partial";
  return (watched?.missedTrials ?? []).map((words) => ({ kind, text: `not reached: ${words}` }));
}

/** The kinds of writes that no check counts, each with the reason that the report gives. */
const UNJUDGED = { background: "it also changes without a request", varies: "not the same for each request" };
const UNJUDGED_NAMES_MAX = 4;

/**
 * Names the writes that were not judged, in one short line. If that line omits names, a `detail` remark lists them all.
 */
export function unjudgedRemarks({ watched }: Pick<Report, "watched">): readonly Remark[] {
  const groups = Object.entries(UNJUDGED).flatMap(([role, why]) => {
    const names = [...new Set(watched?.footprints?.filter((one) => one.role === role).map(({ name }) => name))];
    return names.length === 0 ? [] : { names, why };
  });
  if (groups.length === 0) return [];
  const textOf = (namesMax: number): string =>
    `not judged: ${groups.map(({ names, why }) => `${fewNames(names, namesMax)} (${why})`).join("; ")}`;
  const [short, whole] = [textOf(UNJUDGED_NAMES_MAX), textOf(Infinity)];
  return [{ kind: "unwatched", text: short }, ...(short === whole ? [] : [{ kind: "detail", text: whole } as const])];
}

export function warningRemarks({ weakEvidence = [] }: Pick<Report, "weakEvidence">): readonly Remark[] {
  const warnings = weakEvidence.filter((one) => !isQuestion(one));
  return warnings.map(({ message, choices }) => ({
    kind: "warning",
    text: message,
    fixes: choices.map(({ when, line }) => `${line} (${when})`),
  }));
}

export function remarksOf(report: Report): readonly Remark[] {
  const crashes = (report.crashes ?? []).map((one): Remark => ({ kind: "crash", text: crashLines(one).join(". ") }));
  const others = fromParts(
    report,
    (part) => SOURCES.flatMap((source) => source(part, report)),
    (remark, prefix) => ({ ...remark, text: prefix + remark.text }),
  );
  return [...crashes, ...others];
}

const PREFIXES = {
  crash: "warning: ",
  warning: "warning: ",
  unwatched: "partly checked: ",
  partial: "partly checked: ",
  coverage: "",
  detail: "",
};

export function remarkText({ kind, text, fixes = [] }: Remark): string {
  return `${PREFIXES[kind]}${text}${fixes.length === 0 ? "" : ` → ${fixes.join("  or  ")}`}`;
}
