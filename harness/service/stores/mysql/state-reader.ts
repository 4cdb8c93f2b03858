/**
 * Reads all rows and auto-increment ids of a database. It fetches only tables whose checksum has changed, or rows that
 * the write log lists.
 */
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import { rowWithKey, tableOf, withRowMap, withRows } from "../../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import type { Reading } from "../reading.ts";
import { SharedRows, SMALL_TABLE_ROWS, worthWatching } from "../restoring.ts";
import { RowBudget, type TableSize } from "../row-budget.ts";
import { keyColumnsOf, keyConditions, quoted, type RestoredTable, readSchema, textOf } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";
import { type LoggedWrites, WriteLog } from "./write-log.ts";

const TABLES = `select table_name as name, table_type as type, auto_increment as next_id from information_schema.tables
  where table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') order by 1`;
const BEGIN = "start transaction with consistent snapshot";
const SCHEMA_CHANGES = `status where variable_name in
  ('Com_create_table', 'Com_alter_table', 'Com_rename_table', 'Com_create_trigger', 'Com_drop_trigger', 'Com_truncate')`;
/** Scan twice, because the server counts a schema change when it begins, so the first scan may miss its effect. */
const SCANS_AFTER_SCHEMA_CHANGE = 2;

interface Known {
  /** The checksum of the last scan, or null if the log has shown a write since then. */
  readonly mark: string | null;
  readonly state: TableState;
}

export class StateReader implements AsyncDisposable {
  schema: readonly RestoredTable[] = [];
  /** Only MariaDB has sequences. */
  readonly sequences = new Set<string>();
  readonly #session: MysqlSession;
  readonly #log: WriteLog | undefined;
  readonly #budget = new RowBudget();
  readonly #shared = new SharedRows();
  #known: ReadonlyMap<string, Known> = new Map();
  #watched: ReadonlySet<RestoredTable> = new Set();
  #scansDue = 0;
  #schemaMark = "";

  constructor(session: MysqlSession, logsWrites: boolean) {
    this.#session = session;
    this.#log = logsWrites ? new WriteLog(session) : undefined;
  }

  async read(): Promise<StoreState> {
    const unwatched = this.schema.filter((table) => !this.#watched.has(table));
    const large = worthWatching(unwatched, ({ name }) => this.#known.get(name)?.state.rows.size ?? 0);
    const hasNewTriggers = await this.#log?.watch(large, this.schema);
    const [rows = [], ofAll = [], ofOwn = []] = await this.#session.batch([
      TABLES,
      `show global ${SCHEMA_CHANGES}`,
      `show session ${SCHEMA_CHANGES}`,
    ]);
    const ofOthers = sumOf(ofAll) - sumOf(ofOwn);
    const mark = `${ofOthers} ${rows.map(({ name }) => name)}`;
    if (mark !== this.#schemaMark || hasNewTriggers) await this.#readSchema(mark);
    const counters = new Map<string, bigint>();
    for (const { name, type, next_id } of rows) {
      const next = type === "SEQUENCE" ? await this.#nextOf(String(name)) : next_id;
      if (next !== null) counters.set(String(name), BigInt(String(next)));
    }
    const written = await this.#readTables().catch(async (error: unknown) => {
      await this.#session.query("rollback");
      throw error;
    });
    await written?.forget();
    const idTables = new Map(
      this.schema.filter((one) => counters.has(one.name) && hasWideKey(one)).map(({ name }) => [name, name]),
    );
    return { tables: new Map([...this.#known].map(([name, { state }]) => [name, state])), counters, idTables };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#budget[Symbol.dispose]();
    await this.#log?.[Symbol.asyncDispose]();
  }

  async #readSchema(mark: string): Promise<void> {
    this.schema = await readSchema(this.#session);
    this.#watched = new Set(this.schema.filter((table) => this.#log?.isWatching(table, this.schema)));
    this.#scansDue = Math.max(
      this.#scansDue,
      mark === this.#schemaMark || this.#known.size === 0 ? 1 : SCANS_AFTER_SCHEMA_CHANGE,
    );
    this.#schemaMark = mark;
  }

  /** Reads a sequence's next value. This works only after its cache is disabled. */
  async #nextOf(sequence: string): Promise<unknown> {
    if (!this.sequences.has(sequence)) await this.#session.query(`alter sequence ${quoted(sequence)} nocache`);
    this.sequences.add(sequence);
    return (await this.#session.query(`select * from ${quoted(sequence)}`)).rows[0]?.["next_not_cached_value"];
  }

  /** Reads in one transaction. Its start and its end share their round trips with other statements. */
  async #readTables(): Promise<LoggedWrites | undefined> {
    const opening = [BEGIN];
    if (this.#log?.isMade) await this.#session.batch(opening.splice(0));
    const written = await this.#log?.read(this.schema);
    const isLogged = (table: RestoredTable): boolean =>
      this.#scansDue === 0 &&
      this.#watched.has(table) &&
      !written?.unknown.has(table.name) &&
      // A small table is always scanned, because the order of its rows matters.
      (this.#known.get(table.name)?.state.rows.size ?? 0) - (written?.keys.get(table.name)?.length ?? 0) >
        SMALL_TABLE_ROWS;
    const marks = await this.#marksOf(
      this.schema.filter((table) => !isLogged(table)),
      opening,
    );
    const known = new Map(this.#known);
    for (const table of this.schema.filter(isLogged))
      known.set(table.name, await this.#readWritten(table, written?.keys.get(table.name)));
    const changed = [...marks].filter(([{ name }, mark]) => known.get(name)?.mark !== mark);
    await this.#budget.admit(changed.map(([table, mark]) => this.#sizeOf(table, Number.parseInt(mark, 10))));
    const fetched = await this.#session.batch([...changed.map(([table]) => selectOf(table, "true")), "commit"]);
    for (const [at, [table, mark]] of changed.entries())
      known.set(table.name, { mark, state: this.#stateOf(table, fetched[at] as readonly Row[]) });
    this.#known = new Map(this.schema.map(({ name }) => [name, known.get(name) as Known]));
    this.#scansDue = Math.max(0, this.#scansDue - 1);
    return written;
  }

  /** Runs the statements of `before`, and returns the checksum of each table. */
  async #marksOf(
    tables: readonly RestoredTable[],
    before: readonly string[],
  ): Promise<ReadonlyMap<RestoredTable, string>> {
    // For tables that were empty, count the rows first. Most tables of a large schema stay empty, and a count is much
    // cheaper to plan than a checksum.
    const wasEmpty = ({ name }: RestoredTable): boolean => !this.#known.get(name)?.state.rows.size;
    const marks = await this.#values(
      tables,
      (one) => (wasEmpty(one) ? `select count(*) from ${quoted(one.name)}` : checksumOf(one)),
      before,
    );
    const filled = tables.filter((table) => wasEmpty(table) && marks.get(table) !== "0");
    await this.#budget.admit(filled.map((table) => this.#sizeOf(table, Number(marks.get(table)))));
    return new Map([...marks, ...(await this.#values(filled, checksumOf))]);
  }

  #stateOf({ name, key, columns, unique }: RestoredTable, rows: readonly Row[]): TableState {
    const state = tableOf(rows, key, this.#known.get(name)?.state, typesOf(columns), unique);
    return withRowMap(state, this.#shared.of(name, state.rows));
  }

  async #readWritten(table: RestoredTable, keys: readonly Row[] = []): Promise<Known> {
    const known = this.#known.get(table.name) as Known;
    if (keys.length === 0) return known;
    const selects = keyConditions(table, keys).map((condition) => selectOf(table, condition));
    const added = (await this.#session.batch(selects)).flat() as readonly Row[];
    // Remove duplicates, because a collation may match one row for several keys.
    const once = new Map(added.map((row) => [JSON.stringify(table.key.map((column) => row[column])), row]));
    const removed = [...keys, ...added].map((key) => rowWithKey(known.state, key)).filter((row) => row !== undefined);
    const state = withRows(known.state, [...new Set(removed)], [...once.values()]);
    await this.#budget.admit([this.#sizeOf(table, state.rows.size)]);
    return { mark: null, state };
  }

  #sizeOf(table: RestoredTable, rows: number): TableSize {
    const characters = async () => Number((await this.#values([table], lengthOf)).get(table));
    return { name: table.name, rows, columns: table.columns.length, characters };
  }

  /** Runs a single-value query for each table, all in one statement. */
  async #values(
    tables: readonly RestoredTable[],
    queryOf: (table: RestoredTable) => string,
    before: readonly string[] = [],
  ): Promise<ReadonlyMap<RestoredTable, string>> {
    const select = `select concat_ws(';', ${tables.map((table) => `(${queryOf(table)})`)}) as list`;
    const results = await this.#session.batch(tables.length === 0 ? before : [...before, select]);
    const values = String(results.at(-1)?.[0]?.["list"]).split(";");
    return new Map(tables.map((table, at) => [table, values[at] ?? ""]));
  }
}

function sumOf(status: Reading["rows"]): number {
  return status.reduce((sum, row) => sum + Number(row["Value"]), 0);
}

function selectOf(table: RestoredTable, condition: string): string {
  const cells = table.columns.map((column) => `${textOf(column)} as ${quoted(column.name)}`);
  const key = keyColumnsOf(table).map(({ name }) => `t.${quoted(name)}`);
  return `select ${cells} from ${quoted(table.name)} t where ${condition} ${key.length > 0 ? `order by ${key}` : ""}`;
}

function lengthOf({ name, columns }: RestoredTable): string {
  const lengths = columns.map((column) => `coalesce(sum(length(${textOf(column)})), 0)`);
  return `select ${lengths.join(" + ")} from ${quoted(name)}`;
}

/** Returns SQL for a table's checksum. The checksum begins with the row count. */
function checksumOf({ name, columns }: RestoredTable): string {
  const row = `concat_ws(',', ${columns.map((column) => `quote(${textOf(column)})`)})`;
  return `select concat_ws(' ', count(*), sum(cast(conv(left(sha2(${row}, 256), 15), 16, 10) as unsigned))) from ${quoted(name)}`;
}

function hasWideKey({ key, columns }: RestoredTable): boolean {
  return columns.some(({ name, type }) => name === String(key) && /^(medium|big)?int/.test(type));
}
