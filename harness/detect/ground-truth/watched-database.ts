/**
 * Shows which rows a request wrote. The change stream does so without reading a table. A search of all tables is the
 * fallback for a server without a stream, and for unlogged tables. Nothing is written.
 */
import { Failure, messageOf } from "../../core/fail.ts";
import { QueryFailed } from "../../probes/query-failed.ts";
import type { Row } from "../../probes/reading.ts";
import { sqlAt } from "../../stores/list.ts";
import type { SqlSyntax } from "../../stores/sql-syntax.ts";
import type { ChangeStream } from "../../stores/store.ts";
import { holds, sqlText, type WrittenRow } from "../../stores/written-row.ts";

/** A table of a database in use can be long, and the machine can be busy. */
const STATEMENT_MS = 10_000;
/** The most rows that one request is expected to write to one table. */
const FOUND_MAX = 20;
/** The newest rows of the stream that stay in memory. */
const KEPT_MAX = 50_000;

interface Table {
  readonly table: string;
  readonly columns: readonly Row[];
}

export class WatchedDatabase implements AsyncDisposable {
  readonly dialect: SqlSyntax;
  /** Tables that the search had to leave out, each with the reason. */
  readonly unread = new Map<string, string>();
  readonly #url: string;
  readonly #signal: AbortSignal;
  #stream: ChangeStream | string = "it is read only from PostgreSQL";
  #kept: readonly WrittenRow[] = [];

  private constructor(url: string, signal: AbortSignal) {
    this.dialect = sqlAt(url).syntax;
    this.#url = url;
    this.#signal = signal;
  }

  /** Throws a `Failure` if the database cannot be read. */
  static async open(url: string, signal: AbortSignal): Promise<WatchedDatabase> {
    const database = new WatchedDatabase(url, signal);
    await database.query("select 1");
    database.#stream = (await sqlAt(url).changeStream?.(url, signal)) ?? database.#stream;
    return database;
  }

  get hasStream(): boolean {
    return typeof this.#stream !== "string";
  }

  /** How rows are found, for a comment. */
  get way(): string {
    return typeof this.#stream === "string"
      ? `found by a search of all tables (no change stream: ${this.#stream})`
      : "seen in the change stream";
  }

  /** The rows that were written since the last call. Empty without a stream. */
  async changes(): Promise<readonly WrittenRow[]> {
    const rows = typeof this.#stream === "string" ? [] : await this.#stream.read();
    this.#kept = this.#kept.concat(rows).slice(-KEPT_MAX);
    return rows;
  }

  /** The rows that hold one of these texts, in the order in which they were written if that is known. */
  async rowsWith(texts: readonly string[]): Promise<readonly WrittenRow[]> {
    await this.changes();
    const columns = await this.query(this.dialect.columns);
    const searched = typeof this.#stream === "string" ? columns : await this.query(this.#stream.omittedTables);
    const tables = [...new Set(searched.map(({ owner }) => String(owner)))]
      .map((table) => ({ table, columns: columns.filter(({ owner }) => owner === table) }))
      .filter((one) => one.columns.length > 0 && !this.unread.has(one.table));
    return [...this.#kept.filter((row) => holds(row, texts)), ...(await this.#search(tables, texts))];
  }

  async query(sql: string): Promise<readonly Row[]> {
    return (await this.queryAll([sql]))[0] ?? [];
  }

  /** Runs in a read-only transaction, as a run does when it reads the database. */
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

  /** One connection serves all tables. After a failure each table gets its own, which shows the one to leave out. */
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
    // The stores have no common function that finds a text.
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
    if (typeof this.#stream !== "string") await this.#stream[Symbol.asyncDispose]();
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
