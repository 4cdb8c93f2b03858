/** The state of a row: its statuses and flags. An order that ended as `failed` or was cancelled is not a second order. */
import { hash } from "node:crypto";
import type { TableShape, Values } from "./change-log.ts";

const STATUS = /(^|_)(status|state|state_type|outcome|phase|stage)$|[a-z](Status|State)$/;
/** Such a column undoes its row when it is set. */
const UNDONE = /deleted|cancel|void|revers|revoked|failed|discarded|error/i;

/** An entry of another kind, or with the other sign, may reverse an earlier one. */
const KIND = /(^|_)(kind|type|direction|action)$/;

const columnsOfTables = new WeakMap<TableShape, readonly string[]>();

export function stateColumnsOf(table: TableShape): readonly string[] {
  const columns =
    columnsOfTables.get(table) ??
    Object.keys(table.columns).filter(
      (column) => table.columns[column] === "boolean" || STATUS.test(column) || UNDONE.test(column),
    );
  columnsOfTables.set(table, columns);
  return columns;
}

export function stateIn(table: TableShape, values: Values, column: string): string {
  const text = values[column] ?? null;
  return table.columns[column] === "boolean" || STATUS.test(column) ? String(text) : String(Boolean(text));
}

/** How many rows have each state. A hash stands for the state, so that no text of a row gets into a history. */
export function statesOf(table: TableShape, rows: readonly Values[]): Record<string, number> {
  const states: Record<string, number> = {};
  for (const values of rows) {
    const parts = stateColumnsOf(table).map((column) => stateIn(table, values, column));
    for (const [column, text] of Object.entries(values)) {
      if (KIND.test(column) || (table.columns[column] === "number" && text?.startsWith("-"))) {
        parts.push(KIND.test(column) ? String(text) : column);
      }
    }
    const state = parts.length === 0 ? "" : hash("sha256", parts.join("\0"), "hex").slice(0, 6);
    states[state] = (states[state] ?? 0) + 1;
  }
  return states;
}
