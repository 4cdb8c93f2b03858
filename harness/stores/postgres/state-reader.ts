/** Reads all rows and sequences of a database. It fetches only what has changed since its last reading. */
import type { Row, StoreState, TableState } from "../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import { SMALL_TABLE_ROWS } from "../restoring.ts";
import { LARGE_OBJECTS, type LargeObject, largeObjectTable, readLargeObjects } from "./large-objects.ts";
import { type RestoredTable, readSchema, SCHEMA_MARK, type Schema } from "./restored-schema.ts";
import type { PostgresSession } from "./session.ts";

interface KnownTable {
  readonly mark: string;
  /** By `VERSION`. */
  readonly rows: ReadonlyMap<string, Row>;
}

/** Names one version of one row: an update gives it another. */
const VERSION = "concat_ws(' ', ctid, tableoid, xmin)";

/** A refresh changes the mark. */
type View = Readonly<Record<"stored" | "mark", string>>;

/** What a state holds beside its tables. */
export interface Hidden {
  /** The materialized views. */
  readonly views: readonly View[];
  readonly largeObjects: readonly LargeObject[];
}

const VIEWS = `select oid::regclass::text as stored, xmin::text as mark from pg_class
  where relkind = 'm' and relispopulated order by oid`;

export class StateReader {
  schema: Schema = { tables: [], sequences: [] };
  hidden: Hidden = { views: [], largeObjects: [] };
  readonly #session: PostgresSession;
  readonly #known = new Map<string, KnownTable>();
  #tables: ReadonlyMap<string, TableState> = new Map();
  #snapshot = "";
  #schemaMark = "";
  #schemaCount = 0;

  constructor(session: PostgresSession) {
    this.#session = session;
  }

  /** Call it in a transaction with repeatable reads. */
  async read(): Promise<StoreState> {
    // The end of any transaction that wrote changes this text.
    const { snapshot } = (await this.#session.query("select txid_current_snapshot()::text as snapshot")).rows[0];
    if (snapshot !== this.#snapshot) {
      await this.#readSchema();
      this.hidden = {
        views: (await this.#session.query<View>({ name: "views", text: VIEWS })).rows,
        largeObjects: await readLargeObjects(this.#session, this.hidden.largeObjects),
      };
      await this.#readTables();
      this.#snapshot = snapshot;
    }
    const { sequences } = this.schema;
    const next = await this.#values(
      "counters",
      sequences.map(({ stored, step }) => `select last_value::numeric + is_called::int * ${step} from ${stored}`),
    );
    return {
      tables: this.#tables,
      hidden: this.hidden,
      counters: new Map(sequences.map(({ name }, at) => [name, BigInt(next[at] ?? 0)])),
    };
  }

  /** A condition for these rows of the last reading. */
  conditionFor(table: string, rows: readonly Row[]): string {
    const chosen = new Set(rows);
    return conditionOf(
      [...(this.#known.get(table)?.rows ?? [])].filter(([, row]) => chosen.has(row)).map(([at]) => at),
    );
  }

  async #readSchema(): Promise<void> {
    const { mark } = (await this.#session.query({ name: "schema", text: SCHEMA_MARK })).rows[0];
    if (mark === this.#schemaMark) return;
    this.schema = await readSchema(this.#session);
    this.#schemaMark = mark;
    this.#schemaCount += 1;
    this.#known.clear();
  }

  async #readTables(): Promise<void> {
    const marks = await this.#values(
      "marks",
      this.schema.tables.map(({ source }) => `select sum(hashtidextended(ctid, hashtext(xmin::text))) from ${source}`),
    );
    const tables = new Map<string, TableState>();
    const known = new Map<string, KnownTable>();
    for (const [at, table] of this.schema.tables.entries()) {
      const [{ name, key }, mark] = [table, marks[at] ?? ""];
      let state = this.#tables.get(name);
      if (state === undefined || this.#known.get(name)?.mark !== mark) {
        const fetched = mark === "" ? new Map<string, Row>() : await this.#readRows(table);
        state = tableOf([...fetched.values()], key, state, typesOf(table.columns), table.unique);
        const rows = rowsOf(state);
        known.set(name, { mark, rows: new Map([...fetched.keys()].map((version, n) => [version, rows[n] as Row])) });
      }
      tables.set(name, state);
    }
    const { largeObjects } = this.hidden;
    if (largeObjects.length > 0)
      tables.set(LARGE_OBJECTS, largeObjectTable(largeObjects, tables, this.#tables.get(LARGE_OBJECTS)));
    // A reading that fails halfway must leave nothing behind.
    for (const [name, one] of known) this.#known.set(name, one);
    this.#tables = tables;
  }

  async #readRows(table: RestoredTable): Promise<ReadonlyMap<string, Row>> {
    const known = this.#known.get(table.name)?.rows;
    if (known === undefined || known.size <= SMALL_TABLE_ROWS) return this.#fetch(table, "true");
    const { rows } = await this.#session.query(`select string_agg(${VERSION}, ';') as versions from ${table.source}`);
    const versions = String(rows[0].versions).split(";");
    const added = await this.#fetch(table, conditionOf(versions.filter((version) => !known.has(version))));
    return new Map(versions.map((version) => [version, (known.get(version) ?? added.get(version)) as Row]));
  }

  async #fetch({ columns, source }: RestoredTable, condition: string): Promise<ReadonlyMap<string, Row>> {
    const text = `select ${VERSION}, ${columns.map(({ quoted }) => `${quoted}::text`)} from ${source} where ${condition}`;
    const { rows } = await this.#session.query({ text, rowMode: "array" });
    return new Map(rows.map((row) => [row[0], Object.fromEntries(columns.map(({ name }, at) => [name, row[at + 1]]))]));
  }

  /** One value of each query. The statement is prepared, because planning it takes longer than running it. */
  async #values(purpose: string, queries: readonly string[]): Promise<readonly (string | null)[]> {
    const text = `select to_json(array[${queries.map((query) => `(${query})`)}]::text[]) as list`;
    return (await this.#session.query({ name: `${purpose} ${this.#schemaCount}`, text })).rows[0].list;
  }
}

function conditionOf(versions: readonly string[]): string {
  const places = versions.map((version) => `"${version.split(" ")[0]}"`);
  return `ctid = any('{${places}}'::tid[]) and ${VERSION} = any('{${versions.map((version) => `"${version}"`)}}'::text[])`;
}
