/** Computes row counts and sums inside PostgreSQL, because the rows of a long load would not fit into memory. */

import { type RestoredTable, readSchema } from "../../service/stores/postgres/restored-schema.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";
import type { KindOfColumn, RowGroup } from "./sums.ts";

const NUMBER = /^(smallint|integer|bigint|numeric|real|double)[^[]*$/;

type Groups = ReadonlyMap<string, readonly RowGroup[]>;

export class PostgresGroups implements AsyncDisposable {
  readonly #url: string;
  readonly #signal: AbortSignal;
  readonly #kindOf: KindOfColumn;
  #session: PostgresSession | undefined;
  #tables: readonly RestoredTable[] | undefined;

  constructor(url: string, signal: AbortSignal, kindOf: KindOfColumn) {
    this.#kindOf = kindOf;
    this.#url = url;
    this.#signal = signal;
  }

  /** Reads the row groups of each table from one consistent snapshot. */
  read(): Promise<Groups> {
    // Reconnects once, because a fault may have ended the session.
    return this.#read().catch(() => this[Symbol.asyncDispose]().then(() => this.#read()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session?.[Symbol.asyncDispose]();
    this.#session = undefined;
  }

  async #read(): Promise<Groups> {
    if (this.#session === undefined) {
      this.#session = await PostgresSession.open(this.#url, { signal: this.#signal, name: "idemproof-sums" });
      await this.#session.query("set jit = off; set statement_timeout = 0; set row_security = off");
    }
    this.#tables ??= (await readSchema(this.#session)).tables;
    const queries = this.#tables.map((table) => queryOf(table, this.#kindOf));
    const text = `select to_json(array[${queries.map(({ sql }) => `(${sql})`)}]::json[]) as list`;
    const list: (string[][] | null)[] = (await this.#session.query({ name: "sums", text })).rows[0].list;
    return new Map(
      queries.map(({ table, names }, at) => [
        table,
        (list[at] ?? []).map(([count, ...cells]) => ({
          count: Number(count),
          cells: Object.fromEntries(names.map((name, column) => [name, cells[column] ?? null])),
        })),
      ]),
    );
  }
}

function queryOf({ name: table, source, columns }: RestoredTable, kindOf: KindOfColumn) {
  const states = columns.filter(({ name, type }) => kindOf(table, name) === "state" && !/json|time/.test(type));
  const amounts = columns.filter(({ name, type }) => NUMBER.test(type) && kindOf(table, name) === "amount");
  const words = states.map(({ quoted }) => `case when ${quoted}::text ~* '^[a-z_. -]{1,32}$' then ${quoted}::text end`);
  const cells = ["count(*)::text", ...words, ...amounts.map(({ quoted }) => `sum(${quoted}::numeric)::text`)];
  const sql = `select json_agg(cells) from (select array[${cells}] as cells from ${source} group by ${words.join() || "()"}) as groups`;
  return { table, names: [...states, ...amounts].map(({ name }) => name), sql };
}
