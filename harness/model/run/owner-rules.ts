/** What the queries under `rules` have returned. A row counts only if it is still there when all work has settled. */
import { counted } from "../../core/counted.ts";
import type { Micros } from "../target/operation.ts";

/** Without secrets. Null is that of SQL. */
export type RuleRow = Readonly<Record<string, string | null>>;

/** Rows of one rule that turned up between the same two readings. */
export interface RuleRows {
  readonly rule: string;
  /** The table whose rows the column `id` names. Left out if the query reads several. */
  readonly table?: string | undefined;
  /** When the last reading without them began. */
  readonly absentAt: Micros;
  /** When the first reading with them ended. */
  readonly seenAt: Micros;
  readonly count: number;
  /** The first of them. */
  readonly rows: readonly RuleRow[];
}

export interface RuleReading {
  /** Why a rule could not be read, or null. */
  readonly failure: string | null;
  /** Only when the work has settled: the rows that count. Each is in one reading only. */
  readonly standing?: readonly RuleRows[];
  /** Only when the work has settled: for each rule, one of the rows that went away again. */
  readonly gone?: readonly GoneRow[];
}

export interface GoneRow {
  readonly rule: string;
  readonly row: RuleRow;
  /** From the first to the last reading that had it. */
  readonly lastedMs: number;
}

export interface RecordedRuleReading extends RuleReading {
  readonly at: Micros;
  /** The scenario that had just ended. Null: the work of the environment had settled. */
  readonly scenario: string | null;
}

const ROWS_SHOWN_MAX = 5;

/** Such as `2 rows: (id: 7, balance: -5), (id: 9, balance: -1)`. */
export function rowsText(rows: readonly RuleRow[], count = rows.length): string {
  const shown = rows.slice(0, ROWS_SHOWN_MAX).map(rowText);
  const more = count > shown.length ? `, and ${count - shown.length} more` : "";
  return `${counted(count, "row")}: ${shown.join(", ")}${more}`;
}

export function goneText({ rule, row, lastedMs }: GoneRow): string {
  const time = lastedMs === 0 ? "at one reading" : `for at least ${lastedMs} ms`;
  return `the rule ${rule} returned rows that went away again and do not count, such as ${rowText(row)} ${time}`;
}

/** Does this column hold an id, as `id`, `host_id`, and `hostId` do? */
export function isIdColumn(name: string): boolean {
  return /(^|_)(uu)?id$/i.test(name) || /[a-z]Id$/.test(name);
}

function rowText(row: RuleRow): string {
  return `(${Object.entries(row)
    .map(([name, value]) => `${name}: ${value}`)
    .join(", ")})`;
}
