/** The cells of a data file, before they get their types. */

export interface DataTable {
  /** For each row, its line in the file, from 1. */
  readonly lines: readonly number[];
  /** The cells of each requested column, keyed by `columnIdOf`. */
  readonly cells: ReadonlyMap<string, readonly unknown[]>;
  /** Null for JSON, whose cells already have types. */
  readonly delimiter: string | null;
}

/** The columns that requests use, as the target file writes them, and those that a file may lack. */
export interface WantedColumns {
  readonly needed: readonly string[];
  readonly optional: readonly string[];
}

/** `Customer ID`, `customer_id`, and `customerId` are one column. */
export function columnIdOf(name: string): string {
  return (
    name
      .normalize("NFKC")
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, "") || name.trim()
  );
}
