/** Finds the rows that a request wrote by searching all tables, without changing any row. */
import { Failure, messageOf } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import { sqlAt } from "../../../service/stores/list.ts";
import { QueryFailed } from "../../../service/stores/query-failed.ts";
import type { Row } from "../../../service/stores/reading.ts";
import type { SqlSyntax } from "../../../service/stores/sql-syntax.ts";
import { sqlText, type WrittenRow } from "../../../service/stores/written-row.ts";

/** A generous timeout, because a table in use can be large and the machine can be busy. */
const STATEMENT_MS = 10_000;
/** The most rows that one request is expected to write to one table. */
const FOUND_MAX = 20;

/** A table from the database catalogue. Table and column names are quoted for use in SQL. */
interface Table {
  readonly table: string;
  readonly columns: readonly Row[];
}

/** Each method throws a `Failure` if the database cannot be read. */
export class SearchedDatabase {
  readonly dialect: SqlSyntax;
  /** The tables that could not be searched. */
  readonly #unread = new Set<string>();
  readonly #url: string;
  readonly #signal: AbortSignal;

  constructor(url: string, signal: AbortSignal) {
    this.dialect = sqlAt(url).syntax;
    this.#url = url;
    this.#signal = signal;
  }

  async tables(): Promise<readonly Table[]> {
    const [rows = []] = await this.#queryAll([this.dialect.columns]);
    return [...grouped(rows, ({ owner }) => String(owner))].map(([table, columns]) => ({ table, columns }));
  }

  /** The rows that hold this text. */
  async rowsWith(text: string): Promise<readonly WrittenRow[]> {
    const readable = (await this.tables()).filter(({ table }) => !this.#unread.has(table));
    return this.#search(readable, text);
  }

  /** Executes the queries in a read-only transaction, in the same way as `idemproof run`. */
  async #queryAll(queries: readonly string[]): Promise<readonly (readonly Row[])[]> {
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
   * Searches all tables over one connection. After a failure it searches each table separately, to find the one to
   * leave out.
   */
  async #search(tables: readonly Table[], text: string): Promise<readonly WrittenRow[]> {
    try {
      const all = await this.#queryAll(tables.map((table) => this.#searchQuery(table, text)));
      return tables.flatMap((table, index) => (all[index] ?? []).map((row) => writtenRow(table, row)));
    } catch (error) {
      const [only, other] = tables;
      if (!(error instanceof Failure) || only === undefined) throw error;
      if (other === undefined) {
        if (!(error.cause instanceof QueryFailed)) throw error;
        this.#unread.add(only.table);
        return [];
      }
      const found: WrittenRow[] = [];
      for (const table of tables) found.push(...(await this.#search([table], text)));
      return found;
    }
  }

  #searchQuery({ table, columns }: Table, text: string): string {
    const values = columns.map(({ name }) => this.dialect.asText(String(name)));
    // Uses `replace`, because the databases have no common function for finding a substring.
    const conditions = values.map((value) => `replace(${value}, ${sqlText(text)}, '') <> ${value}`);
    const selected = values.map((value, index) => `${value} as c${index}`);
    return `select ${selected.join(", ")} from ${table} where ${conditions.join(" or ")} limit ${FOUND_MAX}`;
  }
}

function writtenRow({ table, columns }: Table, row: Row): WrittenRow {
  return {
    table,
    cells: columns.map(({ name, type }, index) => ({
      column: String(name),
      type: String(type),
      text: row[`c${index}`] as string | null,
    })),
  };
}
