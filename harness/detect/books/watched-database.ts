/**
 * Shows which rows a request wrote. The change stream does so without reading a table. A search of all tables stands in where
 * the server has no stream, and for unlogged tables. Nothing is written.
 */
import { Failure, messageOf } from "../../core/fail.ts";
import { QueryFailed } from "../../probes/query-failed.ts";
import type { Row } from "../../probes/reading.ts";
import { sqlAt } from "../../stores/list.ts";
import type { SqlSyntax } from "../../stores/sql-syntax.ts";
import type { ChangeStream } from "../../stores/store.ts";
import { holds, sqlText, type WrittenRow } from "../../stores/written-row.ts";

/** A table of a database in use can be long. */
const STATEMENT_MS = 5_000;
/** One request writes no more rows to one table. */
const FOUND_MAX = 20;
/** The newest rows of the stream that stay in memory. */
const KEPT_MAX = 50_000;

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

  /** How rows are found, for a comment. */
  get way(): string {
    return typeof this.#stream === "string"
      ? `found by a search of all tables (no change stream: ${this.#stream})`
      : "seen in the change stream";
  }

  /** The rows that were written since the last look. Empty without a stream. */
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
    const found = this.#kept.filter((row) => holds(row, texts));
    for (const table of new Set(searched.map(({ owner }) => String(owner)))) {
      const own = columns.filter(({ owner }) => owner === table);
      if (own.length > 0 && !this.unread.has(table)) found.push(...(await this.#search(table, own, texts)));
    }
    return found;
  }

  /** In a transaction that can only read, as a run reads the books. */
  async query(sql: string): Promise<readonly Row[]> {
    try {
      const [reading] = await sqlAt(this.#url).query(this.#url, [sql], this.#signal, STATEMENT_MS);
      return reading?.rows ?? [];
    } catch (error) {
      this.#signal.throwIfAborted();
      throw new Failure("not-ready", `the database cannot be read: ${messageOf(error)}`, { cause: error });
    }
  }

  async #search(table: string, columns: readonly Row[], texts: readonly string[]): Promise<readonly WrittenRow[]> {
    const values = columns.map(({ name }) => this.dialect.asText(String(name)));
    const conditions = values.flatMap((value) => texts.map((text) => `position(${sqlText(text)} in ${value}) > 0`));
    const selected = [
      `${this.dialect.transaction} as writer`,
      ...values.map((value, index) => `${value} as c${index}`),
    ];
    try {
      const rows = await this.query(
        `select ${selected.join(", ")} from ${table} where ${conditions.join(" or ")} limit ${FOUND_MAX}`,
      );
      return rows.map((row) => ({
        table,
        isNew: true,
        transaction: row["writer"] as string | null,
        cells: columns.map(({ name, type }, index) => ({
          column: String(name),
          type: String(type),
          text: row[`c${index}`] as string | null,
        })),
      }));
    } catch (error) {
      if (!(error instanceof Failure && error.cause instanceof QueryFailed)) throw error;
      this.unread.set(table, messageOf(error.cause));
      return [];
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (typeof this.#stream !== "string") await this.#stream[Symbol.asyncDispose]();
  }
}
