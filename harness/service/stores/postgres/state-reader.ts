/** Reads all rows and sequences of a database. It fetches only what has changed since its last reading. */
import { isLargeCell, LargeCells } from "../../../model/run/large-cells.ts";
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import { tableOf, withRowMap } from "../../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import { LOGGED_WRITES_MAX, SharedRows, SMALL_TABLE_ROWS, worthWatching } from "../restoring.ts";
import { RowBudget, type TableSize } from "../row-budget.ts";
import type { ListedDatabase } from "./database-list.ts";
import { KnownTable } from "./known-table.ts";
import {
  COUNT_LARGE_OBJECTS,
  LARGE_OBJECTS,
  type LargeObject,
  largeObjectTable,
  readLargeObjects,
} from "./large-objects.ts";
import { type Cells, QuickReading } from "./quick-reading.ts";
import { type Namespace, type RestoredTable, readSchema, SCHEMA_MARK, type Schema } from "./restored-schema.ts";
import type { PostgresSession } from "./session.ts";
import { conditionOf, hasOwnPages, listOf, selectMarkOf, selectNextOf, selectOf, VERSION } from "./table-queries.ts";
import { WriteLog } from "./write-log.ts";

interface Known {
  readonly table: KnownTable;
  /** The table's definition. All rows are fetched again when it changes. */
  readonly definition: string;
  /** The checksum of the last scan, or null if the log has shown a write since then. */
  mark: string | null;
  /** The version of the table's write log trigger. Undefined while the table is scanned. */
  trigger: string | undefined;
}

/** Applies fetched data. Updates are deferred, so that a read that fails halfway changes nothing. */
type Update = () => void;

/** A materialized view. Its `mark` changes with each refresh. */
type View = Readonly<Record<"stored" | "mark", string>>;

/** The parts of a checkpoint other than tables and sequences. */
export interface Hidden {
  /** The materialized views. */
  readonly views: readonly View[];
  readonly largeObjects: readonly LargeObject[];
  readonly namespaces: readonly Namespace[];
}

/** The bound on `oid` leaves out the system's objects, so that the server can use an index. */
const VIEWS = `select oid::regclass::text as stored, xmin::text as mark from pg_class
  where oid >= 16384 and relkind = 'm' and relispopulated order by oid`;

const UNUSED = "select array(select id::text from unnest($1::oid[]) id where pg_relation_size(id) = 0) as ids";

/** Large tables are fetched in batches, because the driver needs several times a result's size in memory. */
const BATCH_ROWS = 10_000;

export class StateReader implements AsyncDisposable {
  schema: Schema = { namespaces: [], tables: [], sequences: [], idTables: new Map() };
  hidden: Hidden = { views: [], largeObjects: [], namespaces: [] };
  /** The other databases that the latest quick read listed, and the `performance.now()` at which that read began. */
  listed: { readonly databases: readonly ListedDatabase[]; readonly at: number } | undefined;
  readonly #session: PostgresSession;
  readonly #known = new Map<string, Known>();
  readonly #log: WriteLog;
  readonly #quick: QuickReading;
  readonly #budget = new RowBudget();
  readonly #shared = new SharedRows();
  readonly #cells = new LargeCells();
  /** The tables that have contained a large value, such as a file. Only their new rows are fetched, one at a time. */
  readonly #withFiles = new Set<string>();
  /** The names of the prepared statements, by their texts. */
  readonly #prepared = new Map<string, string>();
  #definitions = new Map<RestoredTable, string>();
  #tables: ReadonlyMap<string, TableState> = new Map();
  #snapshot = "";
  #schemaMark = "";
  /** The schema mark and `#guard` at the last full reading. Null: any commit needs another full reading. */
  #guardValue: string | null = null;

  constructor(session: PostgresSession) {
    this.#session = session;
    this.#log = new WriteLog(session);
    this.#quick = new QuickReading(session);
  }

  /** Call this method before the transaction in which `read` runs. `listing` is the SQL that fills `listed`. */
  async prepare(listing = "null"): Promise<void> {
    const unwatched = this.schema.tables.filter(({ name }) => this.#known.get(name)?.trigger === undefined);
    await this.#log.watch(worthWatching(unwatched, ({ name }) => this.#tables.get(name)?.rows.size ?? 0));
    if (this.#snapshot === "") return;
    const guard = `concat((${SCHEMA_MARK}), ${this.#guard})`;
    await this.#quick.define(this.schema, { guard, loggedWrites: this.#log.newWrites, listing });
  }

  /** Runs the statements of `before`, and reads in the same round trip. Null: the change needs `read`. */
  async readQuickly(...before: readonly string[]): Promise<StoreState | null> {
    const marks = this.schema.tables.map(({ name }) => {
      const known = this.#known.get(name);
      return known?.trigger === undefined ? (known?.mark ?? "unknown") : null;
    });
    const last = { snapshot: this.#snapshot, guard: this.#guardValue, marks };
    const at = performance.now();
    const found = await this.#quick.since(this.schema, last, before);
    if (found === null) return null;
    if (found.databases) this.listed = { databases: found.databases, at };
    const changed = found.tables.map((one) => ({ ...one, table: this.schema.tables[one.at] as RestoredTable }));
    await this.#budget.admit(changed.map(({ table, rows }) => this.#sizeOf(table, rows.length)));
    for (const { table, mark, rows } of changed)
      this.#replace(table, mark, new Map(rows.map((cells) => [cells[0], this.#rowOf(table, cells)])));
    if (changed.length > 0) this.#collectTables();
    this.#snapshot = found.snapshot;
    return this.#stateWith(found.next);
  }

  /** Call this method in a `repeatable read` transaction. */
  async read(): Promise<StoreState> {
    // Use the transaction snapshot to detect changes. Its text changes whenever a writing transaction ends.
    const { snapshot } = (await this.#session.query("select txid_current_snapshot()::text as snapshot")).rows[0];
    if (snapshot !== this.#snapshot) {
      const before = this.#tables;
      this.#guardValue = null;
      const [schemaMark, guard] = await this.#values([SCHEMA_MARK, `select ${this.#guard}`]);
      await this.#readSchema(schemaMark ?? "");
      this.hidden = {
        views: (await this.#session.query<View>({ name: "views", text: VIEWS })).rows,
        largeObjects: await readLargeObjects(this.#session, this.hidden.largeObjects),
        namespaces: this.schema.namespaces,
      };
      await this.#readTables();
      this.#snapshot = snapshot;
      if (!this.#expectsFullReading(before)) this.#guardValue = `${schemaMark}${guard}`;
    }
    return this.#stateWith(await this.#values(this.schema.sequences.map(selectNextOf)));
  }

  /** Returns an SQL condition that selects these rows from the last read. */
  conditionFor(table: string, rows: readonly Row[]): string {
    return conditionOf(this.#known.get(table)?.table.versionsOf(rows) ?? []);
  }

  /** SQL statements that delete the write log entries that were already read. */
  get tidying(): readonly string[] {
    return this.#log.forgetting(this.#snapshot);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#budget[Symbol.dispose]();
    await this.#log[Symbol.asyncDispose]();
  }

  /** An expression that changes with the views, the number of large objects, and the triggers of the log. */
  get #guard(): string {
    const queries = [VIEWS, COUNT_LARGE_OBJECTS, ...this.#log.guards];
    return `concat(${queries.map((query) => `array(select one::text from (${query}) one)`)})`;
  }

  /** No guard covers the contents of large objects. A large table that has changed will change again at the restore. */
  #expectsFullReading(before: StoreState["tables"]): boolean {
    if (this.hidden.largeObjects.length > 0) return true;
    return [...before].some(([name, old]) => old.rows.size > SMALL_TABLE_ROWS && old !== this.#tables.get(name));
  }

  #stateWith(next: readonly (string | null)[]): StoreState {
    const counters = new Map(this.schema.sequences.map(({ name }, at) => [name, BigInt(next[at] ?? 0)]));
    const { idTables, namespaces } = this.schema;
    return { tables: this.#tables, hidden: this.hidden, counters, idTables, schemaCount: namespaces.length };
  }

  async #readSchema(mark: string): Promise<void> {
    if (mark === this.#schemaMark) return;
    this.schema = await readSchema(this.#session);
    this.#schemaMark = mark;
    this.#definitions = new Map(this.schema.tables.map((table) => [table, JSON.stringify(table)]));
    const kept = new Set(this.#definitions.values());
    for (const [name, { definition }] of this.#known) if (!kept.has(definition)) this.#known.delete(name);
  }

  async #readTables(): Promise<void> {
    const { marks, versions } = await this.#log.since(this.#snapshot);
    const updates: Update[] = [];
    const scanned: RestoredTable[] = [];
    const unused = await this.#unusedTables();
    for (const table of this.schema.tables.filter(({ id }) => !unused.has(id))) {
      const known = this.#known.get(table.name);
      const isLogged = versions !== null && known?.trigger !== undefined && known.trigger === marks.get(table.id);
      const written = versions?.get(table.id);
      if (!isLogged) scanned.push(table);
      else if (written !== undefined) updates.push(await this.#readWritten(table, known, written));
    }
    for (const update of [...updates, ...(await this.#scan(scanned))]) update();
    for (const table of this.schema.tables) {
      const known = this.#known.get(table.name) as Known;
      // Scan a table that has become small again, because each logged write needs a full reading.
      known.trigger = this.#isSmall(table, known.table.state.rows.size) ? undefined : marks.get(table.id);
    }
    this.#collectTables();
  }

  #collectTables(): void {
    const tables = new Map(this.schema.tables.map(({ name }) => [name, (this.#known.get(name) as Known).table.state]));
    const { largeObjects } = this.hidden;
    if (largeObjects.length > 0)
      tables.set(LARGE_OBJECTS, largeObjectTable(largeObjects, tables, this.#tables.get(LARGE_OBJECTS)));
    this.#tables = tables;
  }

  /**
   * The ids of the tables that still have no data on disk, and so need no scan. That is most tables of a large schema.
   */
  async #unusedTables(): Promise<ReadonlySet<string>> {
    const isEmpty = (table: RestoredTable) => hasOwnPages(table) && this.#known.get(table.name)?.mark === "";
    const ids = this.schema.tables.filter(isEmpty).map(({ id }) => id);
    const { rows } = await this.#session.query<{ ids: string[] }>({ name: "unused", text: UNUSED, values: [ids] });
    return new Set(rows[0]?.ids);
  }

  /** `written` lists the row versions that were added or removed. */
  async #readWritten(table: RestoredTable, known: Known, written: readonly string[]): Promise<Update> {
    const gone = written.filter((version) => known.table.has(version));
    const fresh = written.filter((version) => !known.table.has(version));
    return this.#readChange(table, known, gone, fresh, null);
  }

  async #scan(tables: readonly RestoredTable[]): Promise<readonly Update[]> {
    const marks = await this.#values(tables.map(selectMarkOf));
    const changed = tables
      .map((table, at) => ({ table, mark: marks[at] ?? "", rows: Number.parseInt(marks[at] ?? "0", 10) }))
      .filter(({ table, mark }) => this.#known.get(table.name)?.mark !== mark);
    await this.#budget.admit(changed.map(({ table, rows }) => this.#sizeOf(table, rows)));
    const updates: Update[] = [];
    for (const { table, mark, rows } of changed) updates.push(await this.#readScanned(table, mark, rows));
    return updates;
  }

  async #readScanned(table: RestoredTable, mark: string, count: number): Promise<Update> {
    const known = this.#known.get(table.name);
    if (known === undefined || this.#isSmall(table, Math.min(count, known.table.state.rows.size)))
      return this.#readWhole(table, mark, count);
    const { rows } = await this.#session.query(`select string_agg(${VERSION}, ';') as versions from ${table.source}`);
    const versions = new Set<string>(rows[0].versions?.split(";"));
    const fresh = [...versions].filter((version) => !known.table.has(version));
    if (fresh.length > LOGGED_WRITES_MAX) return this.#readWhole(table, mark, count);
    const gone = known.table.versions.filter((version) => !versions.has(version));
    return this.#readChange(table, known, gone, fresh, mark);
  }

  async #readChange(
    table: RestoredTable,
    known: Known,
    gone: readonly string[],
    fresh: readonly string[],
    mark: string | null,
  ): Promise<Update> {
    const added = new Map<string, Row>();
    const batches = this.#withFiles.has(table.name) ? fresh.map((one) => [one]) : [fresh];
    for (const some of batches)
      if (some.length > 0) await this.#fetch(table, `${selectOf(table)} where ${conditionOf(some)}`, added);
    const count = known.table.state.rows.size - gone.length + added.size;
    if (this.#isSmall(table, count)) return this.#readWhole(table, mark, count);
    await this.#budget.admit([this.#sizeOf(table, count)]);
    return () => {
      known.table.change(gone, added);
      known.mark = mark;
    };
  }

  async #readWhole(table: RestoredTable, mark: string | null, count: number): Promise<Update> {
    const versions = new Map<string, Row>();
    if (count > BATCH_ROWS) {
      await this.#session.query(`declare whole no scroll cursor for ${selectOf(table)}`);
      for (let from = 0; from < count; from += BATCH_ROWS)
        await this.#fetch(table, `fetch ${BATCH_ROWS} whole`, versions);
      await this.#session.query("close whole");
    } else if (count > 0) await this.#fetch(table, selectOf(table), versions);
    return () => this.#replace(table, mark, versions);
  }

  #replace(table: RestoredTable, mark: string | null, versions: Map<string, Row>): void {
    const { name, key, columns, unique, isUnlogged } = table;
    const read = tableOf([...versions.values()], key, this.#tables.get(name), typesOf(columns), unique);
    const fetched = isUnlogged && !read.isUnlogged ? { ...read, isUnlogged } : read;
    const known = new KnownTable(withRowMap(fetched, this.#shared.of(name, fetched.rows)), versions);
    this.#known.set(name, { table: known, definition: this.#definitions.get(table) ?? "", mark, trigger: undefined });
  }

  /** A small table is fetched whole, because the order of its rows matters. */
  #isSmall({ name }: RestoredTable, count: number): boolean {
    return count <= SMALL_TABLE_ROWS && !this.#withFiles.has(name);
  }

  async #fetch(table: RestoredTable, text: string, into: Map<string, Row>): Promise<void> {
    for (const cells of (await this.#session.query<[...Cells]>({ text, rowMode: "array" })).rows) {
      if (cells.some(isLargeCell)) this.#withFiles.add(table.name);
      into.set(cells[0], this.#rowOf(table, cells));
    }
  }

  #rowOf({ columns }: RestoredTable, cells: Cells): Row {
    return Object.fromEntries(columns.map(({ name }, at) => [name, this.#cells.shared(cells[at + 1] ?? null)]));
  }

  #sizeOf({ name, columns, source }: RestoredTable, rows: number): TableSize {
    const lengths = columns.map(({ quoted }) => `coalesce(sum(octet_length(${quoted}::text)), 0)`);
    const characters = async () =>
      Number((await this.#session.query(`select ${lengths.join(" + ")} as sum from ${source}`)).rows[0].sum);
    return { name, rows, columns: columns.length, characters };
  }

  /**
   * Runs several single-value queries in one statement. The statement is prepared, because planning takes longer than
   * running it.
   */
  async #values(queries: readonly string[]): Promise<readonly (string | null)[]> {
    if (queries.length === 0) return [];
    const text = `select ${listOf(queries)} as list`;
    const name = this.#prepared.get(text) ?? `values ${this.#prepared.size}`;
    this.#prepared.set(text, name);
    return (await this.#session.query({ name, text })).rows[0].list;
  }
}
