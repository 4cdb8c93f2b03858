/**
 * A change log for databases that provide none. It reads all rows periodically, and compares each snapshot with the
 * previous one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../core/grouped.ts";
import { SerialQueue } from "../../core/serial-queue.ts";
import {
  type ChangeLog,
  type Commit,
  identityOf,
  type RowChange,
  type TableShape,
  type Values,
} from "./changes/change-log.ts";
import { watchUnseen } from "./changes/unseen-tables.ts";

/** Tables that start with more rows than this are not compared. */
const FIRST_ROWS_MAX = 10_000;
/** If a table grows beyond this, the log fails. */
const ROWS_MAX = 100_000;
const PAUSE_MS = 100;
/**
 * The pause between snapshots, as a multiple of the last one's duration. So reading takes at most a tenth of the time.
 */
const PAUSE_PER_READING = 10;

export interface TableRows {
  readonly shape: TableShape;
  readonly rows: readonly Values[];
}

export interface RowSource extends AsyncDisposable {
  /** Why no native change log is available. It is used as the start of a sentence in the report. */
  readonly reason: string;
  /** Reads a consistent snapshot with up to `limit` rows of each table that is not in `skipped`. */
  read(limit: number, skipped: readonly string[]): Promise<readonly TableRows[]>;
  /** Returns a text that changes with the rows of a table that is too large to compare. */
  digest(table: TableShape): Promise<string>;
}

export class ComparedLog implements ChangeLog {
  changedUnseen = async (): Promise<readonly string[]> => [];
  readonly #source: RowSource;
  readonly #ended = new AbortController();
  #tables: readonly TableRows[] = [];
  #large: readonly TableShape[] = [];
  #commits: Commit[] = [];
  #position = 0n;
  /** When the last reading began. */
  #readMs = Date.now();
  readonly #queue = new SerialQueue();

  private constructor(source: RowSource) {
    this.#source = source;
  }

  /** Takes the first snapshot and starts polling. The log owns `source`, and disposes of it even if opening fails. */
  static async open(source: RowSource): Promise<ChangeLog> {
    const log = new ComparedLog(source);
    try {
      const all = await source.read(FIRST_ROWS_MAX + 1, []);
      log.#tables = all.filter(({ rows }) => rows.length <= FIRST_ROWS_MAX);
      log.#large = all.flatMap(({ shape, rows }) => (rows.length > FIRST_ROWS_MAX ? shape : []));
      const digestOf = (table: TableShape) => () => log.#queue.run(() => source.digest(table));
      log.changedUnseen = await watchUnseen(log.#large.map((table) => [table.name, digestOf(table)]));
    } catch (error) {
      await source[Symbol.asyncDispose]();
      throw error;
    }
    void log.#poll();
    return log;
  }

  get omitted(): readonly string[] {
    const large = this.#large.map(({ name }) => name).join(", ");
    return [
      `${this.#source.reason}, so its tables are compared at intervals: a row that is inserted and deleted between two readings is not seen`,
      ...(large === "" ? [] : [`tables with more than ${FIRST_ROWS_MAX} rows are not compared: ${large}`]),
    ];
  }

  tables(): readonly TableShape[] {
    return [...this.#tables.map(({ shape }) => shape), ...this.#large];
  }

  async position(): Promise<bigint> {
    return this.#queue.run(() => this.#compare());
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    await this.position();
    yield this.#commits.splice(0);
  }

  async #poll(): Promise<void> {
    const { signal } = this.#ended;
    for (let tookMs = 0; ; ) {
      await sleep(PAUSE_MS + PAUSE_PER_READING * tookMs, undefined, { signal, ref: false }).catch(() => undefined);
      if (signal.aborted) return;
      const from = performance.now();
      // Ignore errors, because a fault may have stopped the database. The next read will include these changes.
      tookMs = await this.position().then(
        () => performance.now() - from,
        () => 0,
      );
    }
  }

  async #compare(): Promise<bigint> {
    const [fromMs, readMs] = [this.#readMs, Date.now()];
    const skipped = this.#large.map(({ name }) => name);
    const tables = await this.#source.read(ROWS_MAX + 1, skipped);
    const atMs = Date.now();
    const full = tables.find(({ rows }) => rows.length > ROWS_MAX);
    if (full !== undefined) throw new Error(`${full.shape.name} has grown to more than ${ROWS_MAX} rows`);
    const earlier = new Map(this.#tables.map(({ shape, rows }) => [shape.name, rows]));
    const changes = tables.flatMap((table) => changesOf(table, earlier.get(table.shape.name) ?? []));
    [this.#tables, this.#readMs] = [tables, readMs];
    if (changes.length > 0) this.#commits.push({ position: ++this.#position, fromMs, atMs, isMerged: true, changes });
    return this.#position;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#queue.settled();
    await this.#source[Symbol.asyncDispose]();
  }
}

/**
 * Compares two snapshots of a table. Without a primary key, rows may be identical, and an update appears as a delete
 * and an insert.
 */
function changesOf({ shape: table, rows }: TableRows, earlier: readonly Values[]): readonly RowChange[] {
  const left = grouped(earlier, (row) => identityOf(table, row));
  const written = rows.flatMap((after): RowChange[] => {
    const before = left.get(identityOf(table, after))?.pop();
    if (before === undefined) return [{ table, kind: "insert", before: null, after }];
    const isSame = Object.entries(before).every(([column, text]) => after[column] === text);
    return isSame ? [] : [{ table, kind: "update", before, after }];
  });
  const deleted = [...left.values()].flat();
  return [...deleted.map((before): RowChange => ({ table, kind: "delete", before, after: null })), ...written];
}
