/** Reads all rows and automatic ids of a database. It fetches only the tables whose checksum has changed. */
import type { Row, StoreState, TableState } from "../../model/run/store-state.ts";
import { tableOf } from "../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import { quoted, type RestoredTable, readSchema, textOf } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";

const TABLES = `select table_name as name, table_type as type, auto_increment as next_id from information_schema.tables
  where table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') order by 1`;
const SCHEMA_CHANGES = `status where variable_name in
  ('Com_create_table', 'Com_alter_table', 'Com_rename_table', 'Com_create_trigger', 'Com_drop_trigger')`;

export class StateReader {
  schema: readonly RestoredTable[] = [];
  /** Only MariaDB has them. */
  readonly sequences = new Set<string>();
  readonly #session: MysqlSession;
  readonly #known = new Map<string, { readonly mark: string; readonly state: TableState }>();
  #schemaMark = "";

  constructor(session: MysqlSession) {
    this.#session = session;
  }

  async read(): Promise<StoreState> {
    const { rows } = await this.#session.query(TABLES);
    const ofOthers = (await this.#schemaChanges("global")) - (await this.#schemaChanges("session"));
    const mark = `${ofOthers} ${rows.map(({ name }) => name)}`;
    if (mark !== this.#schemaMark) this.schema = await readSchema(this.#session);
    this.#schemaMark = mark;
    const counters = new Map<string, bigint>();
    for (const { name, type, next_id } of rows) {
      const next = type === "SEQUENCE" ? await this.#nextOf(String(name)) : next_id;
      if (next !== null) counters.set(String(name), BigInt(String(next)));
    }
    await this.#session.query("start transaction with consistent snapshot");
    return { tables: await this.#readTables().finally(() => this.#session.query("commit")), counters };
  }

  async #schemaChanges(scope: "global" | "session"): Promise<number> {
    const { rows } = await this.#session.query(`show ${scope} ${SCHEMA_CHANGES}`);
    return rows.reduce((sum, row) => sum + Number(row["Value"]), 0);
  }

  /** With a cache, the next value cannot be read. */
  async #nextOf(sequence: string): Promise<unknown> {
    if (!this.sequences.has(sequence)) await this.#session.query(`alter sequence ${quoted(sequence)} nocache`);
    this.sequences.add(sequence);
    return (await this.#session.query(`select * from ${quoted(sequence)}`)).rows[0]?.["next_not_cached_value"];
  }

  async #readTables(): Promise<StoreState["tables"]> {
    const marks = this.schema.map((table, at) => `(${checksumOf(table)}) as t${at}`);
    const [found] = (await this.#session.query(`select ${["1", ...marks]}`)).rows;
    const tables = new Map<string, TableState>();
    for (const [at, table] of this.schema.entries()) {
      const [known, mark] = [this.#known.get(table.name), String(found?.[`t${at}`])];
      const state =
        known?.mark === mark
          ? known.state
          : tableOf(await this.#fetch(table), table.key, known?.state, typesOf(table.columns), table.unique);
      this.#known.set(table.name, { mark, state });
      tables.set(table.name, state);
    }
    return tables;
  }

  async #fetch({ name, columns, key }: RestoredTable): Promise<readonly Row[]> {
    const cells = columns.map((column) => `${textOf(column)} as ${quoted(column.name)}`);
    const order = key.length > 0 ? `order by ${key.map((column) => `t.${quoted(column)}`)}` : "";
    return (await this.#session.query(`select ${cells} from ${quoted(name)} t ${order}`)).rows as readonly Row[];
  }
}

function checksumOf({ name, columns }: RestoredTable): string {
  const row = `concat_ws(',', ${columns.map((column) => `quote(${textOf(column)})`)})`;
  return `select sum(cast(conv(left(sha2(${row}, 256), 15), 16, 10) as unsigned)) from ${quoted(name)}`;
}
