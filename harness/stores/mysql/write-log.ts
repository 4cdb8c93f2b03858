/**
 * Triggers note the key of each row that is written in a large table, so that a checkpoint need not scan that table.
 * The notes commit with the writes. They are in a database of their own, where no tool of the service looks.
 */
import { createHash, randomBytes } from "node:crypto";
import { grouped } from "../../core/grouped.ts";
import type { Row } from "../../model/run/store-state.ts";
import { LOGGED_WRITES_MAX, WATCH_TRIES_MAX } from "../restoring.ts";
import { type Cascade, keyColumnsOf, quoted, type RestoredTable, textOf, WRITE_LOG } from "./restored-schema.ts";
import type { MysqlSession } from "./session.ts";

const EVENTS = { insert: ["new"], update: ["old", "new"], delete: ["old"] } as const;
/** The text of such a value is the same in every session, and finds its row. */
const EXACT_TYPE = /^(\w*int|decimal|(var)?(char|binary)|\w*text|uuid|date|datetime|enum)\b/;
/** Keeps a statement short. */
const DELETED_AT_ONCE = 500;

export interface LoggedWrites {
  /** By table: the key columns of the rows that were written. */
  readonly keys: ReadonlyMap<string, readonly Row[]>;
  /** The tables that have had writes without keys in the log. */
  readonly unknown: ReadonlySet<string>;
  /** Call it after the transaction of a reading that has succeeded. */
  forget(): Promise<void>;
}

export class WriteLog implements AsyncDisposable {
  readonly #session: MysqlSession;
  /** Of its database. The names of its triggers begin with it. */
  readonly #name = `${WRITE_LOG}${randomBytes(4).toString("hex")}`;
  readonly #tries = new Map<string, number>();
  readonly #triggers = new Set<string>();
  #isMade = false;

  constructor(session: MysqlSession) {
    this.#session = session;
  }

  /** A cascade fires no trigger, so the tables at which one may begin need theirs too. */
  isWatching(table: RestoredTable, schema: readonly RestoredTable[]): boolean {
    const isInSight = ({ cascades }: RestoredTable): boolean => cascades.every(({ parent }) => parent !== "");
    return (
      table.logTriggers.length > 0 &&
      withAncestors(table, schema).every((one) => one.isInnoDb && isInSight(one) && this.#hasTriggers(one, schema))
    );
  }

  /** Call it outside of a transaction. Resolves to whether the schema may have changed. */
  async watch(tables: readonly RestoredTable[], schema: readonly RestoredTable[]): Promise<boolean> {
    // The write to a table of another engine would outlive the rollback of its note.
    const open = [...new Set(tables.flatMap((table) => withAncestors(table, schema)))].filter(
      (one) => one.isInnoDb && !this.#hasTriggers(one, schema) && (this.#tries.get(one.name) ?? 0) < WATCH_TRIES_MAX,
    );
    for (const table of open) {
      this.#tries.set(table.name, (this.#tries.get(table.name) ?? 0) + 1);
      // If the user lacks a right, or the service holds a lock, the table is scanned.
      await this.#addTriggers(table, schema).catch(() => undefined);
    }
    return open.length > 0;
  }

  /** What the present transaction sees. */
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
      // What stays does no harm, and ends with the server.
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

  /** A name follows from its body. So a trigger does not count after its table has got another key or another child. */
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

  /** By their ids, because a range would wait for the notes of an open transaction. */
  async #forget(ids: readonly string[]): Promise<void> {
    for (let from = 0; from < ids.length; from += DELETED_AT_ONCE) {
      const own = ids.slice(from, from + DELETED_AT_ONCE).map((id) => `select ${id} as id`);
      await this.#session.query(`delete ${this.#name}.writes from (${own.join(" union all ")}) own
        straight_join ${this.#name}.writes force index (primary) on writes.id = own.id`);
    }
  }
}

/** A restore switches the checks off. */
function mayCascade(event: string, cascades: readonly Cascade[]): string {
  const changed = cascades.map(
    ({ column }) => `not cast(old.${quoted(column)} as binary) <=> cast(new.${quoted(column)} as binary)`,
  );
  return `@@foreign_key_checks and (${event === "delete" ? "true" : changed.join(" or ")})`;
}

/** The table, and each one from which a cascade can reach it. */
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
