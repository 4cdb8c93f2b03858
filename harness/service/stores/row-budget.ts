/** Checkpoints keep every row in memory. A database that is too large is refused before its rows are fetched. */
import { getHeapStatistics } from "node:v8";
import { escaped } from "../../core/escaped.ts";
import { Failure } from "../../core/fail.ts";

/** The limit for one database. At this size, the first checkpoint takes about ten seconds. */
export const ROWS_MAX = 1_000_000;
/** The share of the heap for checkpoints. The rest is for the run itself, and for garbage. */
const HEAP_SHARE = 0.6;
/** The measured memory cost of a row. Its text is stored twice: in its cells, and in the search index. */
const COST = { rowBytes: 260, cellBytes: 40, textTimes: 2 };
/** A table is measured again when it has grown by this share, and by this many rows. */
const GROWTH = { share: 0.25, rows: 1_000 };
const MIB = 1024 ** 2;

export interface TableSize {
  readonly name: string;
  readonly rows: number;
  readonly columns: number;
  /** Resolves to the total length of the table's values as text. */
  characters(): Promise<number>;
}

/** No trial can run after this error, so it ends the run as a failing test does. */
export class TooManyRows extends Failure {}

/** All open budgets. They are added up, because all environments of a run share one heap. */
const open = new Set<RowBudget>();

export class RowBudget implements Disposable {
  readonly #tables = new Map<string, { readonly rows: number; readonly bytes: number }>();

  /**
   * Call this method with the tables that are about to be fetched. If they are too large, it throws a `TooManyRows`
   * that names the limit and the fix.
   */
  async admit(sizes: readonly TableSize[]): Promise<void> {
    open.add(this);
    const grown = sizes.filter(({ name, rows }) => {
      const known = this.#tables.get(name)?.rows;
      return known === undefined ? rows > 0 : rows > known * (1 + GROWTH.share) + GROWTH.rows;
    });
    if (grown.length === 0) return;
    const counts = new Map([...this.#tables].map(([name, { rows }]) => [name, rows]));
    for (const { name, rows } of sizes) counts.set(name, rows);
    const [total, largest] = [sumOf(counts.values()), [...counts].reduce((a, b) => (b[1] > a[1] ? b : a))];
    const found = `${shown(total)} rows (${shown(largest[1])} in ${escaped(largest[0])})`;
    if (total > ROWS_MAX)
      throw new TooManyRows(
        "usage",
        `the database has ${found}, and journeys allow ${shown(ROWS_MAX)}: seed fewer rows`,
      );
    const measured = new Map(this.#tables);
    for (const { name, rows, columns, characters } of grown) {
      const bytes = rows * (COST.rowBytes + columns * COST.cellBytes) + COST.textTimes * (await characters());
      measured.set(name, { rows, bytes });
    }
    const all = [...open].flatMap((one) => [...(one === this ? measured : one.#tables).values()]);
    checkHeap(sumOf(all.map(({ bytes }) => bytes)), found);
    for (const [name, one] of measured) this.#tables.set(name, one);
  }

  [Symbol.dispose](): void {
    open.delete(this);
  }
}

function checkHeap(bytes: number, found: string): void {
  const allowed = getHeapStatistics().heap_size_limit * HEAP_SHARE;
  if (bytes <= allowed) return;
  const enough = 2 ** Math.ceil(Math.log2(bytes / HEAP_SHARE / MIB));
  throw new TooManyRows(
    "usage",
    `the database has ${found}. The checkpoints need about ${shown(bytes / MIB)} MiB, and may take ${shown(allowed / MIB)} MiB of the heap of Node.js: seed less, or set NODE_OPTIONS=--max-old-space-size=${enough}`,
  );
}

function sumOf(numbers: Iterable<number>): number {
  return [...numbers].reduce((sum, one) => sum + one, 0);
}

function shown(count: number): string {
  return Math.round(count).toLocaleString("en-US");
}
