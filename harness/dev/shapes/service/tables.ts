/** Builds the tables and inserts of a service, following the axes STORE, MONEY, IDS, and LINKS. */
import { createHash, randomUUID } from "node:crypto";
import type { Axes } from "../axes.ts";
import { DIALECTS } from "./dialects.ts";
import { moneyOf } from "./money.ts";
import type { Id, Order, Part, Query, Row } from "./part.ts";

export type Tables = ReturnType<typeof tablesOf>;

/** The polling interval. It is short enough for a prompt relay or worker, and long enough to use almost no CPU. */
export const POLL_MS = 300;

export function tablesOf(axes: Axes) {
  const dialect = DIALECTS[axes.STORE];
  const money = moneyOf(axes, dialect);
  const isLinked = axes.LINKS === "foreign-keys";
  const createdAt = `{created_at} ${dialect.types.time} default (${dialect.now})`;
  /** The id of the nth row that a migration makes. */
  const idOf = (n: number): Id => (axes.IDS === "serial" ? n : uuidOf(n));
  return {
    axes,
    dialect,
    money,
    idOf,
    createdAt,
    /** The column definitions for the rows that `rowOf` returns. */
    orderColumns: `{user_id} integer, {reference} text, {amount} ${money.type}, ${createdAt}`,
    rowOf: ({ user, reference }: Order, cents: number): Row => ({ user_id: user, reference, amount: money.of(cents) }),
    payloadOf: ({ reference, amount }: Order): string => JSON.stringify({ reference, amount: money.of(amount) }),

    /** Returns a `create table` statement. With LINKS=foreign-keys, the table references `parent`. */
    create(table: string, columns: string, parent?: string): string {
      const type = axes.IDS === "serial" ? "integer" : dialect.types.uuid;
      const link =
        parent && isLinked ? `, {parent_id} ${type}, foreign key ({parent_id}) references ${parent} ({id})` : "";
      return `create table ${table} ({id} ${dialect.types[axes.IDS]} primary key, ${columns}${link})`;
    },
    linkTo: (parent: Id | null): Row => (isLinked ? { parent_id: parent } : {}),

    /** Returns an insert of `count` rows for a migration. `valuesOf` returns the SQL values of one row. */
    fill(table: string, columns: string, count: number, valuesOf: (n: number) => string): string {
      const rows = Array.from({ length: count }, (_, index) => `('${idOf(index + 1)}', ${valuesOf(index + 1)})`);
      return `insert into ${table} ({id}, ${columns}) values ${rows.join(", ")}`;
    },

    async insert(query: Query, table: string, row: Row, ending = ""): Promise<Id> {
      const id = axes.IDS === "uuid" ? randomUUID() : undefined;
      const all = { ...(id && { id }), ...row };
      const columns = Object.keys(all).map((column) => `{${column}}`);
      const sql = `insert into ${table} (${columns}) values (${columns.map(() => "?")}) ${ending} ${dialect.returningId}`;
      const result = await query(sql, ...Object.values(all));
      return id ?? result.id;
    },
  };
}

/** A job that sends the rows of an outbox and deletes them. */
export function relayOf(table: string): NonNullable<Part["job"]> {
  return {
    everyMs: POLL_MS,
    async run({ query }) {
      const ids = (await query(`select {id} as id from ${table}`)).rows.map(({ id }) => id as Id);
      if (ids.length > 0) await query(`delete from ${table} where {id} in (${ids.map(() => "?")})`, ...ids);
    },
  };
}

export function uuidOf(n: number): string {
  const hex = createHash("sha256").update(String(n)).digest("hex");
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
}
