/**
 * The change log for a SQLite file that the run owns. Triggers copy each changed row into a log table, in the service's
 * transaction. Triggers cannot see commits, so each change counts as committed when its statement runs.
 */

import { DAY_MS } from "../../../core/duration.ts";
import { unskewedMs } from "../../replicas/skewed-clock.ts";
import type { ChangeLog, Commit, PassingLog, RowRewrite } from "../changes/change-log.ts";
import { updateStatement } from "../update-statement.ts";
import type { TextRow } from "./file-process.ts";
import { KnownRows } from "./known-rows.ts";
import {
  COLUMNS,
  quoted,
  rowText,
  type StoredTable,
  storedTables,
  TABLES,
  VIRTUAL_TABLES,
  valuesOf,
} from "./table-shapes.ts";
import type { WatchedFile } from "./watched-file.ts";

/**
 * The log uses the name of a system table that SQLite has not used since 2011, because migration tools still ignore
 * that name. They would drop or report any other table when the service restarts. `drop table` expects this table to
 * have the columns `tbl` and `idx`.
 */
export const LOG = "sqlite_stat2";
export const CREATE_LOG = `create table if not exists watched.${LOG} (position integer primary key, tbl, idx, source, kind, day, old, new)`;
const TRIGGER = "idemproof_log";
const POSITION = `select coalesce(max(position), 0) from watched.${LOG}`;
const TRIGGERS = `select name from watched.sqlite_schema where type = 'trigger' and name glob '${TRIGGER}_*'`;
const BATCH_ROWS = 20_000;
const EPOCH_DAY = 2_440_587.5;

/** The rows of a table of at most this size are copied into the log at the start. */
const COPIED_ROWS_MAX = 10_000;

/** `present` is not a change. It records an existing row that `insert or replace` may delete later. */
const KINDS = ["insert", "update", "delete", "present"] as const;

/** Replaces any earlier log of the file. If `isEndless` is set, the log deletes changes after reading them. */
export async function openTriggerLog(file: WatchedFile, isEndless = false): Promise<ChangeLog> {
  const tables = await storedTables(file);
  const beyondLimit = await file.read(
    tables.map(({ shape }) => `select 1 from watched.${quoted(shape.name)} limit 1 offset ${COPIED_ROWS_MAX}`),
  );
  const statements = tables.flatMap((table, source) => loggingOf(table, source, beyondLimit[source]?.length === 1));
  await file.write([...(await clearing(file)), ...statements]);
  return new TriggerLog(file, tables, isEndless);
}

/** Like `openTriggerLog`, but the end of the log drops its triggers, and leaves the file open. */
export async function openPassingLog(file: WatchedFile): Promise<PassingLog> {
  const log = await openTriggerLog(file);
  return { read: () => log.read(), [Symbol.asyncDispose]: async () => file.write(await clearing(file)) };
}

/** Returns the statements that leave an empty log without triggers. */
async function clearing(file: WatchedFile): Promise<readonly string[]> {
  const [triggers = []] = await file.read([TRIGGERS]);
  return [CREATE_LOG, `delete from watched.${LOG}`, ...triggers.map(([name]) => `drop trigger watched.${name}`)];
}

function loggingOf(table: StoredTable, source: number, isLarge: boolean): readonly string[] {
  const name = quoted(table.shape.name);
  const [before, after, present] = ["old", "new", "met"].map((row) => rowText(table, row));
  const logged = (kind: string, rows: string): string =>
    `${LOG} (source, kind, day, old, new) select ${source}, '${kind}', julianday('now'), ${rows}`;
  const trigger = (kind: string, event: string, rows: string): string =>
    `create trigger watched.${TRIGGER}_${source}_${kind} ${event} on ${name} begin insert into ${logged(kind, rows)}; end`;
  const changes = [
    trigger("insert", "after insert", `null, ${after}`),
    trigger("update", "after update", `${before}, ${after}`),
    trigger("delete", "after delete", `${before}, null`),
  ];
  if (table.uniqueKeys.length === 0) return changes;
  if (!isLarge)
    return [...changes, `insert into watched.${logged("present", `${present}, null from watched.${name} met`)}`];
  // Only a large table gets this trigger. It also writes when a conflicting insert is skipped, which a service can
  // notice in `total_changes()`.
  const keys = table.uniqueKeys.map((key) => key.map(quoted).map((column) => `met.${column} = new.${column}`));
  const meets = keys.map((key) => key.join(" and ")).join(" or ");
  return [...changes, trigger("present", "before insert", `${present}, null from ${name} met where ${meets}`)];
}

class TriggerLog implements ChangeLog {
  omitted: readonly string[] = [];
  readonly #file: WatchedFile;
  readonly #tables: readonly StoredTable[];
  readonly #known: readonly KnownRows[];
  readonly #isEndless: boolean;
  #readUntil = 0n;
  #deletedUntil = 0n;

  constructor(file: WatchedFile, tables: readonly StoredTable[], isEndless: boolean) {
    this.#isEndless = isEndless;
    this.#file = file;
    this.#tables = tables;
    this.#known = tables.map((table) => new KnownRows(table, isEndless));
  }

  readonly rewrite: RowRewrite = (row, cells) =>
    this.#file.write([updateStatement(row, cells, { table: `watched.${quoted(row.table.name)}`, name: quoted })]);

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
      const [rows = [], columns = [], ...lists] = await this.#file.read([
        changes,
        COLUMNS,
        TRIGGERS,
        TABLES,
        VIRTUAL_TABLES,
      ]);
      const [triggers = [], tables = [], virtual = []] = lists.map((list) => list.map(([name]) => String(name)));
      this.#checkTables(new Set(triggers), [...tables, ...virtual], columns);
      isFull = rows.length === BATCH_ROWS;
      this.#readUntil = BigInt(rows.at(-1)?.[0] ?? this.#readUntil);
      if (this.#isEndless && this.#readUntil - this.#deletedUntil >= BATCH_ROWS) await this.#deleteRead();
      yield rows.flatMap((row) => this.#commitIn(row));
    }
  }

  /** Finds dropped tables by their missing triggers, because dropping a table also drops its triggers. */
  async dropped(): Promise<readonly string[]> {
    const [triggers = []] = await this.#file.read([TRIGGERS]);
    const isLost = (source: number): boolean => triggers.every(([name]) => name !== `${TRIGGER}_${source}_insert`);
    return this.#tables.flatMap(({ shape }, source) => (isLost(source) ? shape.name : []));
  }

  /** Deletes the log rows that were read, except the last one, from which SQLite derives the next position. */
  async #deleteRead(): Promise<void> {
    // Ignore errors. If the service holds the write lock, the rows stay until the next try.
    await this.#file.write([`delete from watched.${LOG} where position < ${this.#readUntil}`]).catch(() => undefined);
    this.#deletedUntil = this.#readUntil;
  }

  #checkTables(triggers: ReadonlySet<string>, names: readonly string[], columns: readonly TextRow[]): void {
    const watched = this.tables().map(({ name }) => name);
    const lost = watched.find((name, source) => names.includes(name) && !triggers.has(`${TRIGGER}_${source}_insert`));
    if (lost !== undefined) throw new Error(`the service has replaced the table ${lost}, or dropped its triggers`);
    const others = names.filter((name) => !watched.includes(name)).join(", ");
    const added = columns
      .filter(
        ([table, column]) => this.#tables[watched.indexOf(String(table))]?.columns.includes(String(column)) === false,
      )
      .map(([table, column]) => `${table}.${column}`)
      .join(", ");
    this.omitted = [
      ...(others ? [`SQLite tables that are virtual, or were made during the run, are not watched: ${others}`] : []),
      ...(added ? [`SQLite columns that were added during the run are not watched: ${added}`] : []),
    ];
  }

  #commitIn([position, source, logged, day, old, written]: TextRow): Commit | [] {
    const [table, known] = [this.#tables[Number(source)], this.#known[Number(source)]];
    const kind = KINDS.find((one) => one === logged);
    if (table === undefined || known === undefined || kind === undefined) return [];
    const [before = null, after = null] = [old, written].map((text) => (text ? valuesOf(table, text) : null));
    if (kind === "present") {
      if (before !== null) known.remember(before);
      return [];
    }
    const atMs = unskewedMs(Math.round((Number(day) - EPOCH_DAY) * DAY_MS));
    const changes = known.completed({ table: table.shape, kind, before, after });
    return { position: BigInt(position ?? 0), fromMs: atMs, atMs, changes };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file[Symbol.asyncDispose]();
  }
}
