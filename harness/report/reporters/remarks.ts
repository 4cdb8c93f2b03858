/** What a run says beside its verdict. The terminal, Markdown, and HTML all print this list, and escape it. */

import { excusedLines } from "../excused.ts";
import { firstOperationRemarks } from "../first-operation.ts";
import { interleavingRemarks } from "../interleaving-remarks.ts";
import { loadRemarks } from "../load-remarks.ts";
import type { Report } from "../report.ts";
import { searchRemarks } from "../sequence-report.ts";

export interface Remark {
  /**
   * - `warning`: the user should decide or change something.
   * - `partial`: a part of a check was left out.
   * - `coverage`: how much was checked, such as a measured size.
   * - `detail`: the terminal prints it only with `--verbose`.
   */
  readonly kind: "warning" | "partial" | "coverage" | "detail";
  /** One line. */
  readonly text: string;
  /** Each is one line of the target file, or a flag, that resolves it. */
  readonly fixes?: readonly string[];
}

const SOURCES: readonly ((report: Report) => readonly Remark[])[] = [
  // A pass has 25 lines. Return one remark for the whole run, not one for each scenario.
  searchRemarks,
  loadRemarks,
  firstOperationRemarks,
  interleavingRemarks,
  ({ weakEvidence = [] }) =>
    weakEvidence.map(({ message, choices }) => ({
      kind: "warning",
      text: message,
      fixes: choices.map(({ when, line }) => `${line} (${when})`),
    })),
  ({ watched }) => (watched?.omitted ?? []).map((text) => ({ kind: "partial", text })),
  ({ watched }) => (watched?.tables.length ? [{ kind: "detail", text: `tables: ${watched.tables.join(", ")}` }] : []),
  (report) => excusedLines(report).map((text) => ({ kind: "detail", text })),
];

export function remarksOf(report: Report): readonly Remark[] {
  return SOURCES.flatMap((source) => source(report));
}

const PREFIXES = { warning: "warning: ", partial: "partly checked: ", coverage: "", detail: "" };

export function remarkText({ kind, text, fixes = [] }: Remark): string {
  return `${PREFIXES[kind]}${text}${fixes.length === 0 ? "" : ` → ${fixes.join("  or  ")}`}`;
}
