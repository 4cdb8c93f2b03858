/**
 * Reads all rows and auto-increment ids of a SQLite file. If a table has a write log, only the logged rows are fetched.
 */
import type { StoreState } from "../../../model/run/store-state.ts";
import { rowsOf } from "../../../model/run/table-state.ts";
import { SharedRows, SMALL_TABLE_ROWS } from "../restoring.ts";
import { RowBudget, type TableSize } from "../row-budget.ts";
import type { TextRow } from "./file-process.ts";
import { ownTriggersIn } from "./own-triggers.ts";
import { type RestoredTable, readSchema, SCHEMA_MARK, type Schema, SEQUENCES } from "./restored-schema.ts";
import { contentOf, type SavedTable, savedTable, withWritten } from "./saved-table.ts";
import { quoted } from "./table-shapes.ts";
import type { WatchedFile } from "./watched-file.ts";
import { type Anchor, anchored, isWatched, LAST_NOTE, writtenSince } from "./write-log.ts";

export type Saved = ReadonlyMap<string, SavedTable>;

/** The counter of schema changes. It also counts a `vacuum`, which may change rowids. */
const SCHEMA_VERSION = "pragma watched.schema_version";
/** Factors for the memory estimate, because each row is stored twice: as cells, and as hexadecimal literals. */
const KEPT_TIMES = { columns: 2, characters: 2 };
/** How often a read is tried if the service keeps changing its schema. */
const TRIES_MAX = 5;

export class StateReader implements Disposable {
  schema: Schema = { mark: "", tables: [], triggers: [], counted: [] };
  saved: Saved = new Map();
  /** Undefined if the next read cannot use the write log. */
  anchor: Anchor | undefined;
  readonly #file: WatchedFile;
  readonly #path: string;
  readonly #budget = new RowBudget();
  readonly #shared = new SharedRows();
  #watched: readonly RestoredTable[] = [];
  /**
   * The empty tables, which are skipped. Most tables of a large product never get a row, and planning a content query
   * for each would be slow.
   */
  #unused: ReadonlySet<RestoredTable> = new Set();
  /** The schema version, without the changes that the run has made. */
  #version = Number.NaN;

  constructor(file: WatchedFile, path: string) {
    this.#path = path;
    this.#file = file;
  }

  get counters(): StoreState["counters"] {
    const last = new Map(rowsOf(this.saved.get(SEQUENCES)?.state).map(({ name, seq }) => [name, seq]));
    return new Map(this.schema.counted.map((name) => [name, BigInt(last.get(name) ?? 0) + 1n]));
  }

  /** The tables that could have a write log but have none. */
  get unwatched(): readonly RestoredTable[] {
    return this.schema.tables.filter((one) => one.hasRowid && !one.isInternal && !this.#watched.includes(one));
  }

  async read(): Promise<void> {
    // Ignore a first error, because the queries fail if a table was dropped. Any other error occurs again below.
    if (this.schema.mark !== "" && (await this.#readTables().catch(() => false))) return;
    for (let tries = 0; tries < TRIES_MAX; tries += 1) {
      await this.#readSchema();
      if (await this.#readTables()) return;
    }
    throw new Error("its schema keeps changing");
  }

  [Symbol.dispose](): void {
    this.#budget[Symbol.dispose]();
  }

  async #readSchema(): Promise<void> {
    const schema = await readSchema(this.#file);
    const counts = await this.#file.read(schema.tables.map(countOf));
    await this.#budget.admit(schema.tables.map((table, at) => this.#sizeOf(table, Number(valueIn(counts[at])))));
    const owners = new Map(schema.triggers.map(({ name, table }) => [name, table]));
    this.#watched = schema.tables.filter((table) => isWatched(table, owners));
    this.#unused = new Set(
      schema.tables.filter(({ name }, at) => valueIn(counts[at]) === "0" && !this.saved.get(name)?.exact.size),
    );
    this.schema = schema;
  }

  /** Returns false if the schema has changed. */
  async #readTables(): Promise<boolean> {
    const { anchor } = this;
    // A small table is always read whole, because the order of its rows matters.
    const logged = this.#watched.filter(
      ({ name }) => anchor && (this.saved.get(name)?.exact.size ?? 0) > SMALL_TABLE_ROWS,
    );
    const used = this.schema.tables.filter((table) => !this.#unused.has(table));
    const queries = used.map((table) =>
      anchor && logged.includes(table) ? changesOf(table, writtenSince(anchor, table)) : contentOf(table),
    );
    const ofLog = this.#watched.length === 0 ? [] : [LAST_NOTE, ...(anchor ? [anchored(anchor)] : [])];
    const checks = [SCHEMA_MARK, SCHEMA_VERSION, filledAmong([...this.#unused])];
    const [mark, version, filled, ...results] = await this.#file.read([...checks, ...queries, ...ofLog]);
    const [[last] = [], isAnchored] = results.slice(queries.length);
    const ofOthers = Number(valueIn(version)) - ownTriggersIn(this.#path);
    if (anchor !== undefined && (!isAnchored?.length || ofOthers !== this.#version)) return this.#withoutLog();
    if (valueIn(mark) !== this.schema.mark) return false;
    const unused = [...this.#unused].filter((_, at) => valueIn(filled)[at] === "0");
    if (unused.length < this.#unused.size) {
      this.#unused = new Set(unused);
      return this.#readTables();
    }
    const saved = new Map<string, SavedTable>();
    for (const table of this.schema.tables) {
      const [before, result] = [this.saved.get(table.name), results[used.indexOf(table)]];
      const now =
        before && logged.includes(table)
          ? withChanges(before, result?.[0] ?? [])
          : await this.#whole(table, valueIn(result));
      if (now === null) return this.#withoutLog();
      saved.set(table.name, now);
    }
    await this.#budget.admit([...saved.values()].map((table) => this.#sizeOf(table, table.exact.size)));
    this.saved = saved;
    this.#version = ofOthers;
    this.anchor = last && { position: String(last[0]), number: String(last[1]) };
    return true;
  }

  /** Reads all tables whole, because the write log may have a gap. */
  #withoutLog(): Promise<boolean> {
    this.anchor = undefined;
    return this.#readTables();
  }

  async #whole(table: RestoredTable, content: string): Promise<SavedTable> {
    const before = this.saved.get(table.name);
    const count = content === "" ? 0 : content.split(";").length;
    if (count > (before?.exact.size ?? 0)) await this.#budget.admit([this.#sizeOf(table, count)]);
    return savedTable(table, content, before, this.#shared);
  }

  #sizeOf({ name, columns }: RestoredTable, rows: number): TableSize {
    const lengths = columns.map((column) => `total(length(${quoted(column)}))`);
    const query = `select ${lengths.join(" + ")} from watched.${quoted(name)}`;
    const characters = async () => KEPT_TIMES.characters * Number(valueIn((await this.#file.read([query]))[0]));
    return { name, rows, columns: KEPT_TIMES.columns * columns.length, characters };
  }
}

/** A query that returns the rowids in the write log, the content of those rows, and the table's row count. */
function changesOf(table: RestoredTable, written: string): string {
  // Count the rows to detect deletes by `insert or replace`, for which SQLite fires no trigger.
  const count = table.hasUniqueIndex ? `iif(exists(${written}), (${countOf(table)}), null)` : "null";
  return `select (select group_concat(distinct new) from (${written})), (${contentOf(table, `_rowid_ in (${written})`)}), ${count}`;
}

/** Returns null if the table must be read whole. */
function withChanges(table: SavedTable, [rowids, content, count]: TextRow): SavedTable | null {
  if (!rowids) return table;
  const now = withWritten(table, rowids.split(","), content ?? "");
  return now.exact.size > SMALL_TABLE_ROWS && now.exact.size === Number(count ?? now.exact.size) ? now : null;
}

/** Returns a query for a string with one digit per table: 1 if it has rows, and 0 if it is empty. */
function filledAmong(tables: readonly RestoredTable[]): string {
  const rows = tables.map(({ name }) => `(exists(select 1 from watched.${quoted(name)}))`);
  return `select group_concat(column1, '') from (values ${[...rows, "('')"]})`;
}

function countOf({ name }: RestoredTable): string {
  return `select count(*) from watched.${quoted(name)}`;
}

function valueIn(rows: readonly TextRow[] | undefined): string {
  return rows?.[0]?.[0] ?? "";
}
