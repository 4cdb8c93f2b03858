/** Restores a database in place, while the service keeps its connections. */
import type { RestorableStore, Row, StoreState } from "../../../model/run/store-state.ts";
import { rowsOf } from "../../../model/run/table-state.ts";
import { RESTORE_LOCK_MS, rewriteOf } from "../restoring.ts";
import { keyConditions, listsOf, quoted, type RestoredTable } from "./restored-schema.ts";
import { MysqlSession } from "./session.ts";
import { StateReader } from "./state-reader.ts";

/** This mode accepts every value that a table can hold, such as the id 0 or a zero date. */
const SQL_MODE = "sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";
/** The last setting stops MySQL 8 from caching the next auto-increment ids for a day. */
const SETTINGS = `set names utf8mb4, ${SQL_MODE}, time_zone = '+00:00', foreign_key_checks = 0, autocommit = 1,
  lock_wait_timeout = ${RESTORE_LOCK_MS / 1000}, innodb_lock_wait_timeout = ${RESTORE_LOCK_MS / 1000}
  /*!80003 , information_schema_stats_expiry = 0 */`;

export async function openRestorable(url: string, signal: AbortSignal, logsWrites = false): Promise<RestorableStore> {
  const session = await MysqlSession.open(url, { signal, isExact: true, isBatching: true });
  try {
    await session.query(SETTINGS);
    await session.query("set session transaction isolation level repeatable read");
    return new RestorableDatabase(session, logsWrites);
  } catch (error) {
    await session[Symbol.asyncDispose]();
    throw error;
  }
}

class RestorableDatabase implements RestorableStore {
  readonly #session: MysqlSession;
  readonly #reader: StateReader;
  /** The dropped triggers. Each stays in the list until it is recreated, even if a restore fails. */
  readonly #dropped: { readonly mode: string; readonly sql: string }[] = [];

  constructor(session: MysqlSession, logsWrites: boolean) {
    this.#session = session;
    this.#reader = new StateReader(session, logsWrites);
  }

  read(): Promise<StoreState> {
    return this.#reader.read();
  }

  async write(state: StoreState): Promise<void> {
    await this.#createTriggers();
    const present = await this.#reader.read();
    const changed = this.#reader.schema
      .map((table) => ({ ...table, statements: rewriting(table, present, state) }))
      .filter(({ statements }) => statements.length > 0);
    const ofCounters = [...present.counters].flatMap(([name, now]) => {
      const next = state.counters.get(name);
      if ((next ?? 1n) === now) return [];
      return this.#reader.sequences.has(name)
        ? `alter sequence ${quoted(name)} restart ${next ?? ""}`
        : `alter table ${quoted(name)} auto_increment = ${next ?? 1}`;
    });
    try {
      for (const trigger of changed.flatMap(({ triggers }) => triggers)) await this.#dropTrigger(trigger);
      await this.#session.batch(["begin", ...changed.flatMap(({ statements }) => statements), "commit", ...ofCounters]);
    } catch (error) {
      await this.#run("rollback");
      throw error;
    } finally {
      await this.#createTriggers();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reader[Symbol.asyncDispose]();
    await this.#session[Symbol.asyncDispose]();
  }

  /** Drops a trigger temporarily, because MySQL has no setting that disables triggers. */
  async #dropTrigger(name: string): Promise<void> {
    const [found] = (await this.#session.query(`show create trigger ${quoted(name)}`)).rows;
    await this.#run(`drop trigger ${quoted(name)}`);
    this.#dropped.push({ mode: String(found?.["sql_mode"]), sql: String(found?.["SQL Original Statement"]) });
  }

  async #createTriggers(): Promise<void> {
    for (const { mode, sql } of [...this.#dropped]) {
      await this.#run(`set sql_mode = '${mode}'`, sql).finally(() => this.#run(`set ${SQL_MODE}`));
      this.#dropped.shift();
    }
  }

  async #run(...statements: readonly string[]): Promise<void> {
    for (const sql of statements) await this.#session.query(sql);
  }
}

function rewriting(table: RestoredTable, present: StoreState, wanted: StoreState): readonly string[] {
  const { name, key, columns } = table;
  const rewrite = rewriteOf(present.tables.get(name), wanted.tables.get(name));
  if (rewrite === null) return [];
  const given = columns.filter(({ isGenerated }) => !isGenerated);
  const inserting = (rows: readonly Row[]) =>
    listsOf(given, rows).map(
      (list) => `insert into ${quoted(name)} (${given.map((column) => quoted(column.name))}) values ${list}`,
    );
  const deleting = `delete from ${quoted(name)}`;
  if (rewrite.removed === "all" || key.length === 0) return [deleting, ...inserting(rowsOf(wanted.tables.get(name)))];
  const removed = keyConditions(table, rewrite.removed).map((condition) => `${deleting} where ${condition}`);
  return [...removed, ...inserting(rewrite.added)];
}
