/**
 * A trigger logs each row version that is written or removed in a large table, so that a checkpoint need not scan that
 * table. The log entry commits with the write. A table whose trigger is missing or was altered is scanned like any
 * other.
 */
import { randomBytes } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { LOGGED_WRITES_MAX, WATCH_TRIES_MAX } from "../restoring.ts";
import { type RestoredTable, WRITE_LOG } from "./restored-schema.ts";
import { DatabaseError, type PostgresSession } from "./session.ts";

/** The lock timeout is short, because the service's statements queue behind a waiting lock request. */
const LOCK_MS = 100;

export interface LoggedWrites {
  /** The trigger's version, by table id. It stays the same only while the trigger fires for every write. */
  readonly marks: ReadonlyMap<string, string>;
  /** The written row versions by table id, or null if there are too many. */
  readonly versions: ReadonlyMap<string, readonly string[]> | null;
}

export class WriteLog implements AsyncDisposable {
  readonly #session: PostgresSession;
  /** The name of the log's schema and triggers. */
  readonly #name = `${WRITE_LOG}${randomBytes(4).toString("hex")}`;
  readonly #tries = new Map<string, number>();
  #isMade = false;
  #hasTriggers = false;

  constructor(session: PostgresSession) {
    this.#session = session;
  }

  /** Adds the trigger to the tables. Call this method outside a transaction. */
  async watch(tables: readonly RestoredTable[]): Promise<void> {
    for (const { id, stored } of tables) {
      const tries = (this.#tries.get(id) ?? 0) + 1;
      this.#tries.set(id, tries);
      if (tries > WATCH_TRIES_MAX) continue;
      this.#isMade ||= await this.#tried(this.#making);
      await this.#tried(`drop trigger if exists ${this.#name} on ${stored};
        create trigger ${this.#name} after insert or update or delete on ${stored}
          for each row execute function ${this.#name}.note('${id}');
        alter table ${stored} enable always trigger ${this.#name}`);
    }
  }

  /** Returns the writes that the current transaction sees and `snapshot` did not see. */
  async since(snapshot: string): Promise<LoggedWrites> {
    if (!this.#isMade) return { marks: new Map(), versions: new Map() };
    const triggers = await this.#session.query<{ id: string; mark: string }>({
      name: "triggers",
      text: this.#triggers,
    });
    const marks = new Map(triggers.rows.map(({ id, mark }) => [id, mark]));
    this.#hasTriggers = marks.size > 0;
    // No trigger exists, so do not query the log table. The service may have dropped it.
    if (marks.size === 0) return { marks, versions: new Map() };
    const { rows } = await this.#session.query<{ id: string; versions: string[] }>({
      name: "writes",
      text: `${this.#writes} limit ${LOGGED_WRITES_MAX}`,
      values: [snapshot],
    });
    const byTable = [...grouped(rows, ({ id }) => id)].map(
      ([id, own]) => [id, own.flatMap((one) => one.versions)] as const,
    );
    return { marks, versions: rows.length === LOGGED_WRITES_MAX ? null : new Map(byTable) };
  }

  /** Queries whose rows change when a trigger comes, goes, or is touched. */
  get guards(): readonly string[] {
    return this.#isMade ? [this.#triggers] : [];
  }

  /** Selects the table's `id` for each write that the snapshot `$1` did not see. It is valid while `guards` stay the same. */
  get newWrites(): string {
    return this.#hasTriggers ? this.#writes : "select '' as id where false";
  }

  /** Returns statements that delete the log entries that a read with this snapshot has seen. */
  forgetting(snapshot: string): readonly string[] {
    return this.#hasTriggers ? [`delete from ${this.#name}.writes where xid < txid_snapshot_xmin('${snapshot}')`] : [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Ignore errors, because a leftover schema is harmless and is removed with the database.
    if (this.#isMade) await this.#session.query(`drop schema ${this.#name} cascade`).catch(() => undefined);
  }

  get #triggers(): string {
    return `select left(encode(tgargs, 'escape'), -4) as id, string_agg(xmin::text, ' ' order by oid) as mark
      from pg_trigger where tgname = '${this.#name}' group by 1 having bool_and(tgenabled = 'A') order by 1`;
  }

  get #writes(): string {
    return `select id, versions from ${this.#name}.writes
      where xid >= txid_snapshot_xmin($1::txid_snapshot) and not txid_visible_in_snapshot(xid, $1::txid_snapshot)`;
  }

  get #making(): string {
    const versionOf = (row: string): string => `pg_catalog.concat_ws(' ', ${row}.ctid, tg_relid, ${row}.xmin)`;
    const noting = (...rows: readonly string[]): string =>
      `insert into ${this.#name}.writes values (pg_catalog.txid_current(), tg_argv[0], array[${rows.map(versionOf)}]);`;
    return `create schema ${this.#name};
      create unlogged table ${this.#name}.writes (xid bigint, id text, versions text[]);
      create index on ${this.#name}.writes (xid);
      create function ${this.#name}.note() returns trigger security definer language plpgsql as $$ begin
        case tg_op when 'INSERT' then ${noting("new")} when 'DELETE' then ${noting("old")} else ${noting("old", "new")} end case;
        return null;
      end $$`;
  }

  /**
   * Runs the statements in one transaction. Returns false if the user lacks a privilege or the service holds a lock.
   */
  async #tried(statements: string): Promise<boolean> {
    try {
      await this.#session.query(`set local lock_timeout = ${LOCK_MS}; ${statements}`);
      return true;
    } catch (error) {
      if (error instanceof DatabaseError) return false;
      throw error;
    }
  }
}
