/** The cells of a data file, before they get their types. */

export interface DataTable {
  /** For each row, its line in the file, from 1. */
  readonly lines: readonly number[];
  /** The cells of each requested column, keyed by `columnIdOf`. */
  readonly cells: ReadonlyMap<string, readonly unknown[]>;
  /** Null for JSON, whose cells already have types. */
  readonly delimiter: string | null;
}

/**
 * The columns to read from a data file. `needed` has those that requests use, spelled as in the target file. `optional`
 * columns may be missing.
 */
export interface WantedColumns {
  readonly needed: readonly string[];
  readonly optional: readonly string[];
}

/** Normalises a column name, so that `Customer ID`, `customer_id`, and `customerId` are equal. */
export function columnIdOf(name: string): string {
  return (
    name
      .normalize("NFKC")
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, "") || name.trim()
  );
}
