/** The tables that contain a target's key records: those that the `records` query of its target file reads. */
import { Failure, messageOf } from "../../core/fail.ts";
import {
  DatabaseError,
  PostgresSession,
  type QueryResult,
  type QueryResultRow,
} from "../../service/stores/postgres/session.ts";

/**
 * Lists the tables that the `records` query reads. The query is made a temporary view, because PostgreSQL tracks a
 * view's tables, even through other views.
 */
const READ_TABLES = `
  with recursive looked_at as (
    select 'idemproof_records'::regclass::oid as id
    union
    select d.refobjid from looked_at
    join pg_rewrite r on r.ev_class = looked_at.id
    join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = r.oid and d.refclassid = 'pg_class'::regclass
  )
  select c.oid::int as id, c.oid::regclass::text as name
  from looked_at join pg_class c on c.oid = looked_at.id
  where c.relkind in ('r', 'p') order by name`;

/** Finds a table by the name that the store proxy reports: in lower case, and without its schema. */
const NAMED_TABLE = `
  select oid::regclass::text as name from pg_class
  where lower(relname) = $1 and relkind in ('r', 'p') order by pg_total_relation_size(oid) desc limit 1`;

export class RecordTables implements AsyncDisposable {
  readonly #session: PostgresSession;
  readonly #records: string;
  readonly ids: readonly number[];
  readonly names: readonly string[];

  private constructor(session: PostgresSession, records: string, tables: readonly { id: number; name: string }[]) {
    this.#session = session;
    this.#records = records;
    this.ids = tables.map(({ id }) => id);
    this.names = tables.map(({ name }) => name);
  }

  /** `records` is the query of the target file. Throws a `Failure` if the database cannot be reached. */
  static async open(url: string, records: string): Promise<RecordTables> {
    const session = await PostgresSession.open(url);
    try {
      const query = records.replace(/[;\s]+$/, "");
      await session.query("create schema if not exists idemproof_costs");
      await session.query("create extension if not exists pgstattuple schema idemproof_costs");
      await session.query(`create temporary view idemproof_records as ${query}`);
      const { rows } = await session.query<{ id: number; name: string }>(READ_TABLES);
      await session.query("drop view idemproof_records");
      return new RecordTables(session, query, rows);
    } catch (error) {
      await session[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Returns null if the database has no such table. */
  static async named(url: string, table: string): Promise<RecordTables | null> {
    await using session = await PostgresSession.open(url);
    const [found] = (await session.query<{ name: string }>(NAMED_TABLE, [table])).rows;
    return found === undefined ? null : await RecordTables.open(url, `select 1 from ${found.name}`);
  }

  /** Throws errors of PostgreSQL unchanged. Throws a `Failure` if the connection is lost. */
  async query<Row extends QueryResultRow>(text: string, values: readonly unknown[] = []): Promise<QueryResult<Row>> {
    try {
      return await this.#session.query<Row>(text, [...values]);
    } catch (error) {
      if (error instanceof DatabaseError) throw error;
      throw new Failure(
        "target-lost",
        `the connection to the database of the key records was lost (${messageOf(error)})`,
        {
          cause: error,
        },
      );
    }
  }

  /** How many of these keys have a record. */
  async countKeys(keys: readonly string[]): Promise<number> {
    return this.#count("key::text = any($1)", keys);
  }

  /** How many records have a key with this prefix. Reads the whole table. */
  async countPrefix(prefix: string): Promise<number> {
    return this.#count("starts_with(key::text, $1)", prefix);
  }

  async #count(condition: string, value: unknown): Promise<number> {
    const query = `select count(*)::float8 as count from (${this.#records}) records where ${condition}`;
    const { rows } = await this.query<{ count: number }>(query, [value]);
    return rows[0]?.count ?? 0;
  }

  /**
   * Lets new rows reuse the space of dead rows. It does not truncate the files, because in production newer records at
   * their end would prevent that. Truncating would wrongly suggest that deleting shrinks a table.
   */
  async vacuum(): Promise<void> {
    for (const name of this.names) await this.query(`vacuum (truncate off) ${name}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session[Symbol.asyncDispose]();
  }
}
