/**
 * Triggers log the key of each row that is written in a large table, so that a checkpoint need not scan that table. The
 * log entries commit with the writes. They are in a separate database, which the service's tools do not read.
 */
import { createHash, randomBytes } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { LOGGED_WRITES_MAX, WATCH_TRIES_MAX } from "../restoring.ts";
import { type Cascade, keyColumnsOf, quoted, type RestoredTable, textOf, WRITE_LOG } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";

const EVENTS = { insert: ["new"], update: ["old", "new"], delete: ["old"] } as const;
/** Key types whose text is the same in every session, and can be used to look up the row. */
const EXACT_TYPE = /^(\w*int|decimal|(var)?(char|binary)|\w*text|uuid|date|datetime|enum)\b/;
/** The most log entries that one statement deletes, to keep the statement short. */
const DELETED_AT_ONCE = 500;

export interface LoggedWrites {
  /** The primary keys of the written rows, by table name. */
  readonly keys: ReadonlyMap<string, readonly Row[]>;
  /** The tables with writes whose keys are not in the log. */
  readonly unknown: ReadonlySet<string>;
  /** Deletes these log entries. Call this method after the reading transaction has succeeded. */
  forget(): Promise<void>;
}

export class WriteLog implements AsyncDisposable {
  readonly #session: MysqlSession;
  /** The name of the log's database, which is also the prefix of its trigger names. */
  readonly #name = `${WRITE_LOG}${randomBytes(4).toString("hex")}`;
  readonly #tries = new Map<string, number>();
  readonly #triggers = new Set<string>();
  #isMade = false;

  constructor(session: MysqlSession) {
    this.#session = session;
  }

  get isMade(): boolean {
    return this.#isMade;
  }

  /**
   * Whether all writes to the table are logged. A cascade fires no trigger, so the tables where a cascade can start
   * also need triggers.
   */
  isWatching(table: RestoredTable, schema: readonly RestoredTable[]): boolean {
    const isInSight = ({ cascades }: RestoredTable): boolean => cascades.every(({ parent }) => parent !== "");
    return (
      table.logTriggers.length > 0 &&
      withAncestors(table, schema).every((one) => one.isInnoDb && isInSight(one) && this.#hasTriggers(one, schema))
    );
  }

  /**
   * Adds triggers to the tables. Call this method outside a transaction. Resolves to whether the schema may have
   * changed.
   */
  async watch(tables: readonly RestoredTable[], schema: readonly RestoredTable[]): Promise<boolean> {
    // Watch only InnoDB tables. In other engines, a rollback would undo the log entry but not the write.
    const open = [...new Set(tables.flatMap((table) => withAncestors(table, schema)))].filter(
      (one) => one.isInnoDb && !this.#hasTriggers(one, schema) && (this.#tries.get(one.name) ?? 0) < WATCH_TRIES_MAX,
    );
    for (const table of open) {
      this.#tries.set(table.name, (this.#tries.get(table.name) ?? 0) + 1);
      // Ignore errors, such as a missing privilege or a lock that the service holds. The table is then scanned.
      await this.#addTriggers(table, schema).catch(() => undefined);
    }
    return open.length > 0;
  }

  /** Reads the log entries that the current transaction sees. */
  async read(schema: readonly RestoredTable[]): Promise<LoggedWrites> {
    const all = `select id, owner, written from ${this.#name}.writes limit ${LOGGED_WRITES_MAX}`;
    const rows = this.#isMade ? (await this.#session.query(all)).rows : [];
    const byTable = grouped(rows, ({ owner }) => String(owner));
    const keys = new Map<string, readonly Row[]>();
    const [unknown, cascading] = [new Set<string>(), new Set<string>()];
    for (const table of schema) {
      const notes = new Set(byTable.get(table.name)?.map(({ written }) => String(written)));
      if (notes.delete("cascade")) cascading.add(table.name);
      if (notes.has("any") || rows.length === LOGGED_WRITES_MAX) unknown.add(table.name);
      else if (notes.size > 0)
        keys.set(
          table.name,
          [...notes].map((note) => keyIn(note, table)),
        );
    }
    for (const table of cascading.size > 0 ? schema : [])
      if (withAncestors(table, schema).some((one) => one.cascades.some(({ parent }) => cascading.has(parent))))
        unknown.add(table.name);
    const ids = rows.map(({ id }) => String(id));
    return { keys, unknown, forget: () => this.#forget(ids) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      for (const name of this.#triggers) await this.#session.query(`drop trigger if exists ${name}`);
      if (this.#isMade) await this.#session.query(`drop database ${this.#name}`);
    } catch {
      // Leftover objects are harmless, and are removed with the server.
    }
  }

  #hasTriggers(table: RestoredTable, schema: readonly RestoredTable[]): boolean {
    return this.#triggersOf(table, schema).every(({ name }) => table.logTriggers.includes(name));
  }

  async #addTriggers(table: RestoredTable, schema: readonly RestoredTable[]): Promise<void> {
    await this.#session.query(`create database if not exists ${this.#name}`);
    await this.#session.query(`create table if not exists ${this.#name}.writes
      (id serial primary key, owner varchar(64) charset utf8mb4, written text charset ascii) engine = InnoDB`);
    this.#isMade = true;
    for (const name of table.logTriggers)
      if (this.#triggers.has(name)) await this.#session.query(`drop trigger ${name}`);
    for (const { name, body } of this.#triggersOf(table, schema)) {
      this.#triggers.add(name);
      await this.#session.query(`create trigger ${name} ${body}`);
    }
  }

  /**
   * A trigger's name contains a hash of its body. So an old trigger is not recognised after the table's key or child
   * tables change.
   */
  #triggersOf(table: RestoredTable, schema: readonly RestoredTable[]) {
    const key = keyColumnsOf(table);
    const hasKey = key.length > 0 && key.every(({ type }) => EXACT_TYPE.test(type));
    const keyOf = (row: string): string =>
      hasKey ? `concat_ws(',', ${key.map((one) => `hex(convert(${textOf(one, `${row}.`)} using utf8mb4))`)})` : "'any'";
    const noting = (note: string): string =>
      `insert into ${this.#name}.writes (owner, written) values (_utf8mb4 x'${Buffer.from(table.name).toString("hex")}', ${note});`;
    const cascades = schema.flatMap((one) => one.cascades.filter(({ parent }) => parent === table.name));
    return Object.entries(EVENTS).map(([event, rows]) => {
      const cascade =
        cascades.length > 0 && event !== "insert"
          ? `if ${mayCascade(event, cascades)} then ${noting("'cascade'")} end if;`
          : "";
      const body = `after ${event} on ${quoted(table.name)} for each row begin ${rows.map(keyOf).map(noting).join(" ")} ${cascade} end`;
      return { name: `${this.#name}_${createHash("md5").update(body).digest("hex")}`, body };
    });
  }

  /** Deletes log entries by id, because a range delete would wait for the entries of an open transaction. */
  async #forget(ids: readonly string[]): Promise<void> {
    for (let from = 0; from < ids.length; from += DELETED_AT_ONCE) {
      const own = ids.slice(from, from + DELETED_AT_ONCE).map((id) => `select ${id} as id`);
      await this.#session.query(`delete ${this.#name}.writes from (${own.join(" union all ")}) own
        straight_join ${this.#name}.writes force index (primary) on writes.id = own.id`);
    }
  }
}

/**
 * Returns the SQL condition under which a write may cascade. It is false during a restore, which disables foreign key
 * checks.
 */
function mayCascade(event: string, cascades: readonly Cascade[]): string {
  const changed = cascades.map(
    ({ column }) => `not cast(old.${quoted(column)} as binary) <=> cast(new.${quoted(column)} as binary)`,
  );
  return `@@foreign_key_checks and (${event === "delete" ? "true" : changed.join(" or ")})`;
}

/** Returns the table and all tables from which a cascade can reach it. */
function withAncestors(table: RestoredTable, schema: readonly RestoredTable[]): readonly RestoredTable[] {
  const found = new Set([table]);
  for (const { cascades } of found)
    for (const { parent } of cascades) found.add(schema.find(({ name }) => name === parent) ?? table);
  return [...found];
}

function keyIn(note: string, table: RestoredTable): Row {
  const texts = note.split(",").map((hex) => Buffer.from(hex, "hex").toString());
  return Object.fromEntries(keyColumnsOf(table).map(({ name }, at) => [name, texts[at] ?? ""]));
}
