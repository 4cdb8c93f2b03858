/** One table as it was last read, with the version of each of its rows. */
import type { Row, TableState } from "../../../model/run/store-state.ts";
import { withRows } from "../../../model/run/table-state.ts";

/** Rows by version id. An update gives a row a new version id. */
export type Versions = ReadonlyMap<string, Row>;

export class KnownTable {
  state: TableState;
  /** The versions from the last full fetch of the table. */
  readonly #old: Map<string, Row>;
  /** The versions added since then. They are kept separately, because a restore mostly removes these rows. */
  readonly #new = new Map<string, Row>();

  /** Takes ownership of `versions`, and changes that map later. */
  constructor(state: TableState, versions: Map<string, Row>) {
    this.state = state;
    this.#old = versions;
  }

  get versions(): readonly string[] {
    return [...this.#old.keys(), ...this.#new.keys()];
  }

  has(version: string): boolean {
    return this.#old.has(version) || this.#new.has(version);
  }

  change(gone: readonly string[], added: Versions): void {
    const removed = gone.flatMap((version): readonly Row[] => {
      const row = this.#old.get(version) ?? this.#new.get(version);
      if (!this.#old.delete(version)) this.#new.delete(version);
      return row === undefined ? [] : [row];
    });
    for (const [version, row] of added) this.#new.set(version, row);
    this.state = withRows(this.state, removed, [...added.values()]);
  }

  /** Returns a version id for each row. In a table without a key, any equal row matches. */
  versionsOf(rows: readonly Row[]): readonly string[] {
    const { key } = this.state;
    const textOf = (row: Row): string => JSON.stringify(key.length > 0 ? key.map((column) => row[column]) : row);
    const open = new Map<string, number>();
    for (const text of rows.map(textOf)) open.set(text, (open.get(text) ?? 0) + 1);
    const found: string[] = [];
    for (const some of [this.#new, this.#old])
      for (const [version, row] of some) {
        if (found.length === rows.length) return found;
        const text = textOf(row);
        const count = open.get(text) ?? 0;
        if (count === 0) continue;
        open.set(text, count - 1);
        found.push(version);
      }
    return found;
  }
}
