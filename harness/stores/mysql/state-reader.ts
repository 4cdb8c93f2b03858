/**
 * Reads all rows and auto-increment ids of a database. It fetches only tables whose checksum has changed, or rows that
 * the write log lists.
 */
import type { Row, StoreState, TableState } from "../../model/run/store-state.ts";
import { rowWithKey, tableOf, withRowMap, withRows } from "../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import { SharedRows, SMALL_TABLE_ROWS, worthWatching } from "../restoring.ts";
import { RowBudget, type TableSize } from "../row-budget.ts";
import { keyColumnsOf, keyConditions, quoted, type RestoredTable, readSchema, textOf } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";
import { type LoggedWrites, WriteLog } from "./write-log.ts";

const TABLES = `select table_name as name, table_type as type, auto_increment as next_id from information_schema.tables
  where table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') order by 1`;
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
    const { rows } = await this.#session.query(TABLES);
    const ofOthers = (await this.#schemaChanges("global")) - (await this.#schemaChanges("session"));
    const mark = `${ofOthers} ${rows.map(({ name }) => name)}`;
    if (mark !== this.#schemaMark || hasNewTriggers) await this.#readSchema(mark);
    const counters = new Map<string, bigint>();
    for (const { name, type, next_id } of rows) {
      const next = type === "SEQUENCE" ? await this.#nextOf(String(name)) : next_id;
      if (next !== null) counters.set(String(name), BigInt(String(next)));
    }
    await this.#session.query("start transaction with consistent snapshot");
    const written = await this.#readTables().finally(() => this.#session.query("commit"));
    await written?.forget();
    return { tables: new Map([...this.#known].map(([name, { state }]) => [name, state])), counters };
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

  async #schemaChanges(scope: "global" | "session"): Promise<number> {
    const { rows } = await this.#session.query(`show ${scope} ${SCHEMA_CHANGES}`);
    return rows.reduce((sum, row) => sum + Number(row["Value"]), 0);
  }

  /** Reads a sequence's next value. This works only after its cache is disabled. */
  async #nextOf(sequence: string): Promise<unknown> {
    if (!this.sequences.has(sequence)) await this.#session.query(`alter sequence ${quoted(sequence)} nocache`);
    this.sequences.add(sequence);
    return (await this.#session.query(`select * from ${quoted(sequence)}`)).rows[0]?.["next_not_cached_value"];
  }

  async #readTables(): Promise<LoggedWrites | undefined> {
    const written = await this.#log?.read(this.schema);
    const isLogged = (table: RestoredTable): boolean =>
      this.#scansDue === 0 &&
      this.#watched.has(table) &&
      !written?.unknown.has(table.name) &&
      // A small table is always scanned, because the order of its rows matters.
      (this.#known.get(table.name)?.state.rows.size ?? 0) - (written?.keys.get(table.name)?.length ?? 0) >
        SMALL_TABLE_ROWS;
    const scanned = await this.#scan(this.schema.filter((table) => !isLogged(table)));
    const known = new Map<string, Known>();
    for (const table of this.schema)
      known.set(table.name, scanned.get(table) ?? (await this.#readWritten(table, written?.keys.get(table.name))));
    this.#known = known;
    this.#scansDue = Math.max(0, this.#scansDue - 1);
    return written;
  }

  async #scan(tables: readonly RestoredTable[]): Promise<ReadonlyMap<RestoredTable, Known>> {
    // For tables that were empty, count the rows first. Most tables of a large schema stay empty, and a count is much
    // cheaper to plan than a checksum.
    const empty = tables.filter(({ name }) => !this.#known.get(name)?.state.rows.size);
    const counts = await this.#values(empty, ({ name }) => `select count(*) from ${quoted(name)}`);
    await this.#budget.admit(empty.map((table) => this.#sizeOf(table, Number(counts.get(table)))));
    const marks = await this.#values(
      tables.filter((table) => counts.get(table) !== "0"),
      checksumOf,
    );
    const found = new Map<RestoredTable, Known>();
    for (const table of tables) {
      const [known, mark = "0"] = [this.#known.get(table.name), marks.get(table)];
      found.set(
        table,
        known?.mark === mark ? known : { mark, state: await this.#readWhole(table, Number.parseInt(mark, 10)) },
      );
    }
    return found;
  }

  async #readWhole(table: RestoredTable, count: number): Promise<TableState> {
    const { name, key, columns, unique } = table;
    await this.#budget.admit([this.#sizeOf(table, count)]);
    const rows = count === 0 ? [] : await this.#fetch(table, "true");
    const state = tableOf(rows, key, this.#known.get(name)?.state, typesOf(columns), unique);
    return withRowMap(state, this.#shared.of(name, state.rows));
  }

  async #readWritten(table: RestoredTable, keys: readonly Row[] = []): Promise<Known> {
    const known = this.#known.get(table.name) as Known;
    if (keys.length === 0) return known;
    let added: readonly Row[] = [];
    for (const condition of keyConditions(table, keys)) added = added.concat(await this.#fetch(table, condition));
    // Remove duplicates, because a collation may match one row for several keys.
    const once = new Map(added.map((row) => [JSON.stringify(table.key.map((column) => row[column])), row]));
    const removed = [...keys, ...added].map((key) => rowWithKey(known.state, key)).filter((row) => row !== undefined);
    const state = withRows(known.state, [...new Set(removed)], [...once.values()]);
    await this.#budget.admit([this.#sizeOf(table, state.rows.size)]);
    return { mark: null, state };
  }

  async #fetch(table: RestoredTable, condition: string): Promise<readonly Row[]> {
    const cells = table.columns.map((column) => `${textOf(column)} as ${quoted(column.name)}`);
    const key = keyColumnsOf(table).map(({ name }) => `t.${quoted(name)}`);
    const order = key.length > 0 ? `order by ${key}` : "";
    const { rows } = await this.#session.query(
      `select ${cells} from ${quoted(table.name)} t where ${condition} ${order}`,
    );
    return rows as readonly Row[];
  }

  #sizeOf(table: RestoredTable, rows: number): TableSize {
    const characters = async () => Number((await this.#values([table], lengthOf)).get(table));
    return { name: table.name, rows, columns: table.columns.length, characters };
  }

  /** Runs a single-value query for each table, all in one statement. */
  async #values(
    tables: readonly RestoredTable[],
    queryOf: (table: RestoredTable) => string,
  ): Promise<ReadonlyMap<RestoredTable, string>> {
    if (tables.length === 0) return new Map();
    const { rows } = await this.#session.query(
      `select concat_ws(';', ${tables.map((table) => `(${queryOf(table)})`)}) as list`,
    );
    const values = String(rows[0]?.["list"]).split(";");
    return new Map(tables.map((table, at) => [table, values[at] ?? ""]));
  }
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
