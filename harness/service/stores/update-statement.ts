/**
 * Builds an `update` statement for one row. All values are string literals, which every SQL store converts to the
 * column's type.
 */
import type { StoredRow } from "./changes/change-log.ts";
import { sqlText } from "./written-row.ts";

interface Spelling {
  /** The table name, quoted for SQL. */
  readonly table: string;
  name(column: string): string;
}

export function updateStatement(
  { table, values }: StoredRow,
  cells: Readonly<Record<string, string>>,
  { table: name, name: quoted }: Spelling,
): string {
  const equal = ([column, value]: readonly [string, string | null]): string[] =>
    value === null ? [] : [`${quoted(column)} = ${sqlText(value)}`];
  const isKey = (column: string): boolean =>
    table.primaryKey.length > 0 ? table.primaryKey.includes(column) : table.columns[column] === "other";
  const where = Object.entries(values).filter(([column]) => isKey(column));
  return `update ${name} set ${Object.entries(cells).flatMap(equal).join(", ")} where ${where.flatMap(equal).join(" and ")}`;
}
