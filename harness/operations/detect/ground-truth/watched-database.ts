/**
 * Shows which rows a request wrote, without changing any row. Uses the database's change log, and falls back to
 * searching the tables that no change log covers.
 */
import { Failure, messageOf } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import type { ChangeLog, Commit } from "../../../service/stores/changes/change-log.ts";
import { changeLogAt, sqlAt } from "../../../service/stores/list.ts";
import { QueryFailed } from "../../../service/stores/query-failed.ts";
import type { Row } from "../../../service/stores/reading.ts";
import type { SqlSyntax } from "../../../service/stores/sql-syntax.ts";
import type { ChangeLogOptions } from "../../../service/stores/store.ts";
import { holds, sqlText, type WrittenRow } from "../../../service/stores/written-row.ts";
import { loggedRows, type Table } from "./logged-rows.ts";

/** A generous timeout, because a table in use can be large and the machine can be busy. */
const STATEMENT_MS = 10_000;
/** The most rows that one request is expected to write to one table. */
const FOUND_MAX = 20;
/** The most change log rows to keep in memory. The oldest are dropped first. */
const KEPT_MAX = 50_000;

type Ownership = Omit<ChangeLogOptions, "signal">;

export class WatchedDatabase implements AsyncDisposable {
  readonly dialect: SqlSyntax;
  /** The tables that could not be searched, each with its error message. */
  readonly unread = new Map<string, string>();
  readonly #url: string;
  readonly #signal: AbortSignal;
  /** The tables that have appeared in the change log. */
  readonly #logged = new Set<string>();
  /** The change log, or a string that says why there is none. */
  #log: ChangeLog | string = "none was opened";
  #kept: readonly WrittenRow[] = [];

  private constructor(url: string, signal: AbortSignal) {
    this.dialect = sqlAt(url).syntax;
    this.#url = url;
    this.#signal = signal;
  }

  /** Opens the change log only if `ownership` is given. Throws a `Failure` if the database cannot be read. */
  static async open(url: string, signal: AbortSignal, ownership?: Ownership): Promise<WatchedDatabase> {
    const database = new WatchedDatabase(url, signal);
    await database.query("select 1");
    if (ownership) database.#log = await changeLogAt(url, { ...ownership, signal });
    return database;
  }

  get hasLog(): boolean {
    return typeof this.#log !== "string";
  }

  /** Whether the change log has shown a write to this table, which means that a run can watch it. */
  isLogged(table: string): boolean {
    return this.hasLog && this.#logged.has(table);
  }

  /** The rows that were written or deleted since the last call. Empty without a log. */
  async changes(): Promise<readonly WrittenRow[]> {
    const commits = await this.#commits();
    const rows = commits.length === 0 ? [] : loggedRows(commits, await this.#tables());
    for (const { table } of rows) this.#logged.add(table);
    this.#kept = this.#kept.concat(rows.filter(({ isDeleted }) => !isDeleted)).slice(-KEPT_MAX);
    return rows;
  }

  /** The rows that hold one of these texts, in the order in which they were written if that is known. */
  async rowsWith(texts: readonly string[]): Promise<readonly WrittenRow[]> {
    await this.changes();
    const isComplete = typeof this.#log !== "string" && this.#log.omitted.length === 0;
    const tables = isComplete ? [] : await this.#tables();
    const searched = tables.filter(({ table }) => !this.isLogged(table) && !this.unread.has(table));
    return [...this.#kept.filter((row) => holds(row, texts)), ...(await this.#search(searched, texts))];
  }

  async query(sql: string): Promise<readonly Row[]> {
    return (await this.queryAll([sql]))[0] ?? [];
  }

  /** Executes the queries in a read-only transaction, in the same way as `idemproof run`. */
  async queryAll(queries: readonly string[]): Promise<readonly (readonly Row[])[]> {
    if (queries.length === 0) return [];
    try {
      const readings = await sqlAt(this.#url).query(this.#url, queries, this.#signal, STATEMENT_MS);
      return readings.map(({ rows }) => rows);
    } catch (error) {
      this.#signal.throwIfAborted();
      throw new Failure("not-ready", `the database cannot be read: ${messageOf(error)}`, { cause: error });
    }
  }

  /**
   * Reads new commits from the change log. After an error the log is incomplete, so it is closed and the tables are
   * searched instead.
   */
  async #commits(): Promise<readonly Commit[]> {
    const log = this.#log;
    if (typeof log === "string") return [];
    const batches: (readonly Commit[])[] = [];
    try {
      for await (const batch of log.read()) batches.push(batch);
      return batches.flat();
    } catch (error) {
      this.#signal.throwIfAborted();
      [this.#log, this.#kept] = [messageOf(error), []];
      await log[Symbol.asyncDispose]();
      return [];
    }
  }

  async #tables(): Promise<readonly Table[]> {
    const columns = grouped(await this.query(this.dialect.columns), ({ owner }) => String(owner));
    return [...columns].map(([table, own]) => ({ table, columns: own }));
  }

  /**
   * Searches all tables over one connection. After a failure it searches each table separately, to find the one to
   * leave out.
   */
  async #search(tables: readonly Table[], texts: readonly string[]): Promise<readonly WrittenRow[]> {
    try {
      const all = await this.queryAll(tables.map((table) => this.#searchQuery(table, texts)));
      return tables.flatMap((table, index) => (all[index] ?? []).map((row) => writtenRow(table, row)));
    } catch (error) {
      const [only, other] = tables;
      if (!(error instanceof Failure) || only === undefined) throw error;
      if (other === undefined) {
        if (!(error.cause instanceof QueryFailed)) throw error;
        this.unread.set(only.table, messageOf(error.cause));
        return [];
      }
      const found: WrittenRow[] = [];
      for (const table of tables) found.push(...(await this.#search([table], texts)));
      return found;
    }
  }

  #searchQuery({ table, columns }: Table, texts: readonly string[]): string {
    const values = columns.map(({ name }) => this.dialect.asText(String(name)));
    // Uses `replace`, because the databases have no common function for finding a substring.
    const conditions = values.map(
      (value) => `(${texts.map((text) => `replace(${value}, ${sqlText(text)}, '') <> ${value}`).join(" or ")})`,
    );
    const selected = [
      `${this.dialect.transaction} as writer`,
      ...values.map((value, index) => `${value} as c${index}`),
    ];
    return `select ${selected.join(", ")} from ${table} where ${conditions.join(" or ")} limit ${FOUND_MAX}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (typeof this.#log !== "string") await this.#log[Symbol.asyncDispose]();
  }
}

function writtenRow({ table, columns }: Table, row: Row): WrittenRow {
  return {
    table,
    isNew: true,
    transaction: row["writer"] as string | null,
    cells: columns.map(({ name, type }, index) => ({
      column: String(name),
      type: String(type),
      text: row[`c${index}`] as string | null,
    })),
  };
}
