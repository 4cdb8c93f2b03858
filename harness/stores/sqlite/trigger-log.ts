/**
 * The changes of a SQLite file that ends with the run. Triggers copy each changed row into a table, in the service's own
 * transaction. They cannot see where a transaction ends, so each change counts as a commit at the time of its statement.
 */
import { unskewedMs } from "../../environment/skewed-clock.ts";
import { type ChangeLog, type Commit, identityOf, type RowChange } from "../../probes/tables/change-log.ts";
import type { TextRow } from "./file-process.ts";
import { quoted, rowText, type StoredTable, storedTables, TABLES, VIRTUAL_TABLES, valuesOf } from "./table-shapes.ts";
import type { WatchedFile } from "./watched-file.ts";

/**
 * SQLite has not used this table since 2011, but migration tools still know its name and leave it alone. They would drop
 * or report any other table when the service starts again. `drop table` expects the columns `tbl` and `idx` in it.
 */
const LOG = "sqlite_stat2";
const CREATE = `create table watched.${LOG} (position integer primary key, tbl, idx, source, kind, day, old, new)`;
const TRIGGER = "idemproof_log";
const POSITION = `select coalesce(max(position), 0) from watched.${LOG}`;
const TRIGGERS = `select name from watched.sqlite_schema where type = 'trigger' and name glob '${TRIGGER}_*'`;
const BATCH_ROWS = 20_000;
const EPOCH_DAY = 2_440_587.5;
const DAY_MS = 86_400_000;

/** `conflict`: a row that an insert is about to meet. `insert or replace` deletes it without firing a trigger. */
const KINDS = ["insert", "update", "delete", "conflict"] as const;

export async function openTriggerLog(file: WatchedFile): Promise<ChangeLog> {
  const tables = await storedTables(file);
  await file.write([CREATE, ...tables.flatMap(triggersOf)]);
  return new TriggerLog(file, tables);
}

function triggersOf(table: StoredTable, source: number): readonly string[] {
  const name = quoted(table.shape.name);
  const keys = table.uniqueKeys.map((key) => key.map(quoted).map((column) => `met.${column} = new.${column}`));
  const [before, after] = [rowText(table, "old"), rowText(table, "new")];
  const met = `from ${name} met where ${keys.map((key) => key.join(" and ")).join(" or ") || "0"}`;
  const parts = {
    insert: ["after insert", `null, ${after}`],
    update: ["after update", `${before}, ${after}`],
    delete: ["after delete", `${before}, null`],
    conflict: ["before insert", `${rowText(table, "met")}, null ${met}`],
  };
  return KINDS.map((kind) => {
    const [event, rows] = parts[kind];
    return `create trigger watched.${TRIGGER}_${source}_${kind} ${event} on ${name} begin
      insert into ${LOG} (source, kind, day, old, new) select ${source}, '${kind}', julianday('now'), ${rows}; end`;
  });
}

class TriggerLog implements ChangeLog {
  omitted: readonly string[] = [];
  readonly #file: WatchedFile;
  readonly #tables: readonly StoredTable[];
  /** By table: the rows that inserts have met since its last change, by their identities. */
  readonly #met = new Map<StoredTable, Map<string, NonNullable<RowChange["before"]>>>();
  #readUntil = 0n;

  constructor(file: WatchedFile, tables: readonly StoredTable[]) {
    this.#file = file;
    this.#tables = tables;
  }

  tables() {
    return this.#tables.map(({ shape }) => shape);
  }

  async position(): Promise<bigint> {
    const [rows] = await this.#file.read([POSITION]);
    return BigInt(rows?.[0]?.[0] ?? 0);
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    for (let isFull = true; isFull; ) {
      const changes = `select position, source, kind, day, cast(old as blob), cast(new as blob) from watched.${LOG}
        where position > ${this.#readUntil} order by position limit ${BATCH_ROWS}`;
      const [rows = [], ...lists] = await this.#file.read([changes, TRIGGERS, TABLES, VIRTUAL_TABLES]);
      const [triggers = [], tables = [], virtual = []] = lists.map((list) => list.map(([name]) => String(name)));
      this.#checkTables(new Set(triggers), [...tables, ...virtual]);
      isFull = rows.length === BATCH_ROWS;
      this.#readUntil = BigInt(rows.at(-1)?.[0] ?? this.#readUntil);
      yield rows.flatMap((row) => this.#commitIn(row));
    }
  }

  #checkTables(triggers: ReadonlySet<string>, names: readonly string[]): void {
    const watched = this.tables().map(({ name }) => name);
    const lost = watched.find((name, source) => names.includes(name) && !triggers.has(`${TRIGGER}_${source}_insert`));
    if (lost !== undefined) throw new Error(`the service has replaced the table ${lost}, or dropped its triggers`);
    const others = names.filter((name) => !watched.includes(name)).join(", ");
    this.omitted = others
      ? [`SQLite tables that are virtual, or were made during the run, are not watched: ${others}`]
      : [];
  }

  #commitIn([position, source, logged, day, old, written]: TextRow): Commit | [] {
    const table = this.#tables[Number(source)];
    const kind = KINDS.find((one) => one === logged);
    if (table === undefined || kind === undefined) return [];
    const [before = null, after = null] = [old, written].map((text) => (text ? valuesOf(table, text) : null));
    const met = this.#met.get(table) ?? new Map();
    if (kind === "conflict") {
      if (before !== null) this.#met.set(table, met.set(identityOf(table.shape, before), before));
      return [];
    }
    this.#met.delete(table);
    const change = { table: table.shape, kind, before, after };
    const atMs = unskewedMs(Math.round((Number(day) - EPOCH_DAY) * DAY_MS));
    const changes = kind === "insert" ? replacing(change, [...met.values()], table) : [change];
    return { position: BigInt(position ?? 0), fromMs: atMs, atMs, changes };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file[Symbol.asyncDispose]();
  }
}

/** An insert has replaced the rows with which it shares a unique key. Other rows were met by inserts that gave way. */
function replacing(insert: RowChange, met: readonly RowChange["before"][], table: StoredTable): readonly RowChange[] {
  const shares = (row: RowChange["before"], key: readonly string[]): boolean =>
    key.length > 0 && key.every((column) => row?.[column] !== null && row?.[column] === insert.after?.[column]);
  const replaced = met.filter((row) => table.uniqueKeys.some((key) => shares(row, key)));
  const same = replaced.find((row) => shares(row, table.shape.primaryKey));
  const deleted = replaced.filter((row) => row !== same);
  return [
    ...deleted.map((before): RowChange => ({ ...insert, kind: "delete", before, after: null })),
    same === undefined ? insert : { ...insert, kind: "update", before: same },
  ];
}
