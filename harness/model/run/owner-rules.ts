/**
 * The results of the user-defined SQL `rules`. A returned row is a violation only if it is still returned after all
 * work has finished.
 */
import { counted } from "../../core/counted.ts";
import type { Micros } from "../target/operation.ts";

/** A row that a rule's query returned, without secrets. Null stands for SQL NULL. */
export type RuleRow = Readonly<Record<string, string | null>>;

/** The rows of one rule that first appeared between the same two readings. */
export interface RuleRows {
  readonly rule: string;
  /** The table that the result's `id` column refers to. Absent if the query reads several tables. */
  readonly table?: string | undefined;
  /** The start of the last reading without these rows. */
  readonly absentAt: Micros;
  /** The end of the first reading with these rows. */
  readonly seenAt: Micros;
  readonly count: number;
  /** The first few of the rows. */
  readonly rows: readonly RuleRow[];
}

/** The rows that one rule returns at the end of a trial of a journey. */
export type BrokenRule = Pick<RuleRows, "rule" | "table" | "count" | "rows">;

export interface RuleReading {
  /** Why a rule could not be read, or null. */
  readonly failure: string | null;
  /** The rows that violate their rule. Set only after all work has finished. Each row is listed in only one reading. */
  readonly standing?: readonly RuleRows[];
  /** For each rule, one example of a row that disappeared again. Set only after all work has finished. */
  readonly gone?: readonly GoneRow[];
}

export interface GoneRow {
  readonly rule: string;
  readonly row: RuleRow;
  /** The time between the first and the last reading that returned the row. */
  readonly lastedMs: number;
}

export interface RecordedRuleReading extends RuleReading {
  readonly at: Micros;
  /**
   * The scenario that ended before this reading. Null for the reading after all work in the environment has finished.
   */
  readonly scenario: string | null;
}

const ROWS_SHOWN_MAX = 5;

/** Formats rows for a message, such as `2 rows: (id: 7, balance: -5), (id: 9, balance: -1)`. */
export function rowsText(rows: readonly RuleRow[], count = rows.length): string {
  const shown = rows.slice(0, ROWS_SHOWN_MAX).map(rowText);
  const more = count > shown.length ? `, and ${count - shown.length} more` : "";
  return `${counted(count, "row")}: ${shown.join(", ")}${more}`;
}

export function goneText({ rule, row, lastedMs }: GoneRow): string {
  const time = lastedMs === 0 ? "at one reading" : `for at least ${lastedMs} ms`;
  return `the rule ${rule} returned rows that went away again and do not count, such as ${rowText(row)} ${time}`;
}

function rowText(row: RuleRow): string {
  return `(${Object.entries(row)
    .map(([name, value]) => `${name}: ${value}`)
    .join(", ")})`;
}
