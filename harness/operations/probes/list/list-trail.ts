/** Joins the readings of a list that shows only its newest rows. If each overlaps the earlier ones, none is missing. */

import { valueAt } from "../../../core/json.ts";
import type { PageReader } from "./page-reader.ts";

export class ListTrail {
  readonly #reader: PageReader;
  readonly #rows = new Map<string, unknown>();
  #isBroken = false;

  constructor(reader: PageReader, first: unknown) {
    this.#reader = reader;
    this.#rows.set(reader.identityOf(first), first);
  }

  /** Adds a reading. Returns all rows so far, or undefined if some may have passed between two readings. */
  with(rows: readonly unknown[]): readonly unknown[] | undefined {
    const { identityOf, idAt = "/id" } = this.#reader;
    // Without an id, a duplicate could not be told from a row that was read again.
    this.#isBroken ||=
      rows.some((row) => valueAt(row, idAt) === undefined) || !rows.some((row) => this.#rows.has(identityOf(row)));
    if (this.#isBroken) return undefined;
    for (const row of rows) this.#rows.set(identityOf(row), row);
    return [...this.#rows.values()];
  }
}
