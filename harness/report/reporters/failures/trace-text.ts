/** A trace as lines of text, for the terminal, Markdown, and JUnit. */

import { aroundErrors } from "../../../core/around-errors.ts";
import { lineText } from "../../../core/source-line.ts";
import { truncated } from "../../../core/truncated.ts";
import { shortStatement } from "../../../model/text/short-statement.ts";
import type { ReportedTrace, TraceRow } from "../../reported-trace.ts";
import { counted } from "../counted.ts";
import { hanging } from "../terminal/wrapped.ts";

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
/** The minimum length of a truncated step, so that it still shows the name of its table. */
const TEXT_CHARACTERS_MIN = 30;
/** The minimum length of a truncated result, so that a row count or an error code stays whole. */
const RESULT_CHARACTERS_MIN = 16;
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

/** With `width`, the lines fit into that many columns, and only a gap in the numbers shows that steps are folded. */
export function traceLines(trace: ReportedTrace, paint: Paint = PLAIN, width?: number): readonly string[] {
  const digits = String(trace.rows.length).length;
  const makerWidth = Math.max(...trace.rows.map((row) => (row.isFolded ? 0 : makerOf(row).length)));
  const indent = " ".repeat(2 + digits + 2 + makerWidth + 1);
  const fitted = (start: string, text: string) => hanging(start, text, width ?? Infinity);
  const lines = rowGroups(trace).flatMap((row) => {
    if (Array.isArray(row)) return width ? [] : paint.dim(`${indent}    … ${foldText(row)}`);
    const start = `${row.mark ? "✗" : " "} ${String(row.number).padStart(digits)}  ${makerOf(row).padEnd(makerWidth)} `;
    const place = row.source?.[0] ? lineText(row.source[0]) : "";
    const code = place && `  ${width ? place.replace(/.*\//, "") : place}`;
    const line = start + rowText(row, width && width - start.length - code.length);
    return [
      (row.mark ? paint.mark(line) : row.kind === "fault" ? paint.fault(line) : line) + (code && paint.dim(code)),
      ...(row.mark ? fitted(`${indent}      ^ `, row.mark).map((text) => paint.mark(text)) : []),
      ...(row.notes ?? []).flatMap((note, at) => fitted(`${indent}      ${at === 0 && !row.mark ? "^" : " "} `, note)),
    ];
  });
  return [...lines, ...trace.omissions.flatMap((omission) => fitted("  ", omission)).map((text) => paint.dim(text))];
}

/** Returns a row's text. Shortens a long SQL statement, starting with its column lists, and cuts it to fit `room`. */
export function shortText({ kind, text, mark, notes, isOfKey, about }: TraceRow, room = Infinity): string {
  const isSql = kind === "statement" || kind === "missing";
  const { wanted, most } = mark || notes || isOfKey ? MARKED_CHARACTERS : STATEMENT_CHARACTERS;
  const short = isSql ? shortStatement(text, Math.min(wanted, room), most) : text;
  const fitting = short.length > room ? truncated(short, Math.max(room - 1, TEXT_CHARACTERS_MIN)) : short;
  return `${fitting}${about === undefined ? "" : ` (for ${about})`}`;
}

function rowText(row: TraceRow, room = Infinity): string {
  const { kind, result } = row;
  const start = ARROWS[kind];
  const resultIn = (text = ""): string =>
    text && (kind === "request" ? `  (${text})` : kind === "response" ? ` ${text}` : `  → ${text}`);
  const fitting = (left: number) => resultIn(result && truncated(result, Math.max(RESULT_CHARACTERS_MIN, left)));
  const text = start + shortText(row, room - start.length - fitting(0).length);
  return text + fitting(room - text.length - resultIn("…").length);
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
