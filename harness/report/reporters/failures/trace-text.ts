/** A trace as lines of text, for the terminal, Markdown, and JUnit. */

import { aroundErrors } from "../../../core/around-errors.ts";
import { lineText } from "../../../core/source-line.ts";
import { shortStatement } from "../../../model/text/short-statement.ts";
import type { ReportedTrace, TraceRow } from "../../reported-trace.ts";
import { counted } from "../counted.ts";

export interface NumberedRow extends TraceRow {
  /** The row number, starting at 1. The texts of other rows refer to it. */
  readonly number: number;
}

export interface Paint {
  readonly mark: (text: string) => string;
  readonly fault: (text: string) => string;
  readonly dim: (text: string) => string;
}

const PLAIN: Paint = { mark: String, fault: String, dim: String };
const STATEMENT_CHARACTERS = { wanted: 100, most: 160 };
/** Longer limits for a highlighted statement, or one about the key, because the defect may be in its condition. */
const MARKED_CHARACTERS = { wanted: 150, most: 400 };
const LOG_LINES_MAX = 8;
const LOG_CHARACTERS_MAX = 160;

const ARROWS: Readonly<Record<TraceRow["kind"], string>> = {
  request: "→ ",
  response: "← ",
  statement: "    ",
  call: "    ",
  fault: "",
  missing: "    ",
};

/** Returns visible rows individually, and consecutive collapsed rows as one list. */
export function rowGroups({ rows }: ReportedTrace): readonly (NumberedRow | NumberedRow[])[] {
  const groups: (NumberedRow | NumberedRow[])[] = [];
  for (const [index, row] of rows.entries()) {
    const [last, numbered] = [groups.at(-1), { ...row, number: index + 1 }];
    if (!row.isFolded) groups.push(numbered);
    else if (Array.isArray(last)) last.push(numbered);
    else groups.push([numbered]);
  }
  return groups;
}

/** The text for the column that shows who executed a step. */
export function makerOf({ kind, by }: TraceRow): string {
  return kind === "fault" || kind === "missing" ? by || kind : by;
}

export function foldText(rows: readonly NumberedRow[]): string {
  return counted(rows.length, rows.every(({ kind }) => kind === "statement") ? "more statement" : "more step");
}

export function traceLines(trace: ReportedTrace, paint: Paint = PLAIN): readonly string[] {
  const digits = String(trace.rows.length).length;
  const width = Math.max(...trace.rows.map((row) => makerOf(row).length));
  const indent = " ".repeat(2 + digits + 2 + width + 1);
  const lines = rowGroups(trace).flatMap((row) => {
    if (Array.isArray(row)) return paint.dim(`${indent}    … ${foldText(row)}`);
    const line = `${row.mark ? "✗" : " "} ${String(row.number).padStart(digits)}  ${makerOf(row).padEnd(width)} ${rowText(row)}`;
    const code = row.source?.[0] ? paint.dim(`  ${lineText(row.source[0])}`) : "";
    return [
      (row.mark ? paint.mark(line) : row.kind === "fault" ? paint.fault(line) : line) + code,
      ...(row.mark ? [paint.mark(`${indent}      ^ ${row.mark}`)] : []),
      ...(row.notes ?? []).map((note, index) => `${indent}      ${index === 0 && !row.mark ? "^" : " "} ${note}`),
    ];
  });
  return [...lines, ...trace.omissions.map((omission) => paint.dim(`  ${omission}`))];
}

/** Returns a row's text. Shortens a long SQL statement, starting with its column lists. */
export function shortText({ kind, text, mark, notes, isOfKey, about }: TraceRow): string {
  const isSql = kind === "statement" || kind === "missing";
  const { wanted, most } = mark || notes || isOfKey ? MARKED_CHARACTERS : STATEMENT_CHARACTERS;
  return `${isSql ? shortStatement(text, wanted, most) : text}${about === undefined ? "" : ` (for ${about})`}`;
}

function rowText(row: TraceRow): string {
  const { kind, result } = row;
  const after =
    result === undefined
      ? ""
      : kind === "request"
        ? `  (${result})`
        : kind === "response"
          ? ` ${result}`
          : `  → ${result}`;
  return `${ARROWS[kind]}${shortText(row)}${after}`;
}

/** Formats the logs. A long log is cut to the lines around its first and last error. */
export function logLines({ logs }: ReportedTrace): readonly string[] {
  return logs.flatMap(({ process, lines: all, omitted, file }) => {
    const distinct = all.filter((line, index) => line !== all[index - 1]);
    const lines = aroundErrors(distinct, LOG_LINES_MAX);
    const isLong = lines.length > LOG_LINES_MAX;
    const shown = isLong ? [...lines.slice(0, LOG_LINES_MAX / 2), "…", ...lines.slice(-LOG_LINES_MAX / 2)] : lines;
    return [
      `${process} logged${isLong || omitted > 0 || lines.length < all.length ? ` (more in ${file})` : ""}:`,
      ...shown.map((line) => `  ${line.length > LOG_CHARACTERS_MAX ? `${line.slice(0, LOG_CHARACTERS_MAX)}…` : line}`),
    ];
  });
}
