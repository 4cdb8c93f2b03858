/**
 * Tracks a table's rows by their unique keys, to detect the rows that `insert or replace` deletes. SQLite fires no
 * trigger for those deletes.
 */
import QuickLRU from "quick-lru";
import type { RowChange, Values } from "../changes/change-log.ts";
import type { StoredTable } from "./table-shapes.ts";

/** During a load test, memory is limited, but at least this many keys of recently changed rows are kept. */
const LATEST_KEYS = 20_000;

export class KnownRows {
  readonly #table: StoredTable;
  readonly #rows: QuickLRU<string, Values>;

  constructor(table: StoredTable, isEndless: boolean) {
    this.#rows = new QuickLRU({ maxSize: isEndless ? LATEST_KEYS : Infinity });
    this.#table = table;
  }

  remember(row: Values): void {
    for (const key of this.#keysOf(row)) this.#rows.set(key, row);
  }

  /**
   * Returns the implicit deletes that a change caused, followed by the change. An insert that replaces a row with the
   * same primary key becomes an update.
   */
  completed(change: RowChange): readonly RowChange[] {
    const { kind, before, after } = change;
    const isKnown = before === null || this.#forget(before);
    // Pass on an update of an unknown row unchanged. The service's own trigger may update a new row before our trigger
    // has logged the insert.
    if (after === null || !isKnown) return [change];
    const replaced = [...new Set(this.#keysOf(after).map((key) => this.#rows.peek(key)))].filter(
      (row) => row !== undefined,
    );
    for (const row of replaced) this.#forget(row);
    this.remember(after);
    const { primaryKey } = this.#table.shape;
    const isSame = (row: Values): boolean =>
      primaryKey.length > 0 && primaryKey.every((one) => row[one] === after[one]);
    const same = kind === "insert" ? replaced.find(isSame) : undefined;
    const deleted = replaced.filter((row) => row !== same);
    return [
      ...deleted.map((row): RowChange => ({ ...change, kind: "delete", before: row, after: null })),
      same === undefined ? change : { ...change, kind: "update", before: same },
    ];
  }

  /** Returns whether the row was known. */
  #forget(row: Values): boolean {
    const known = this.#keysOf(row).filter((key) => this.#rows.has(key));
    for (const key of known) this.#rows.delete(key);
    return known.length > 0;
  }

  /** Skips keys that contain a null, because nulls never conflict. */
  #keysOf(row: Values): readonly string[] {
    return this.#table.uniqueKeys.flatMap((columns, index) => {
      const values = columns.map((column) => row[column]);
      return values.includes(null) ? [] : JSON.stringify([index, values]);
    });
  }
}
