/** Lays out a table of figures for the terminal. */
import type { Table } from "../table.ts";

/** The first column is aligned to the left, the others to the right. With `hasRemarks`, the last one is text too. */
export function aligned(table: Table, { hasRemarks = false } = {}): string[] {
  const widthOf = (column: number): number => Math.max(...table.map((row) => row[column]?.length ?? 0));
  const cellOf = (cell: string, column: number, { length }: readonly string[]): string =>
    column === 0 || (hasRemarks && column === length - 1)
      ? cell.padEnd(widthOf(column))
      : cell.padStart(widthOf(column));
  return table.map((row) => row.map(cellOf).join("  ").trimEnd());
}
