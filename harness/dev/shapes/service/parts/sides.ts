/** The axis SIDE: a secondary business write, such as a fee, that must happen exactly once per order. */
import { randomInt } from "node:crypto";
import type { Axes } from "../../axes.ts";
import type { Id, Order, Part, Query } from "../part.ts";
import { relayOf, type Tables } from "../tables.ts";
import type { Shape } from "./shapes.ts";

export interface Side extends Part {
  /** `parent` is the id of the main row, or null if there is no such row yet. */
  apply?(query: Query, order: Order, parent: Id | null): Promise<unknown>;
}

export const SIDES: Record<Axes["SIDE"], (tables: Tables, shape: Shape) => Side> = {
  none: () => ({}),
  fee: fee(() => 30),
  "percent-fee": fee((amount) => Math.ceil(amount * 0.029)),
  "random-fee": fee(() => randomInt(10, 500)),
  points: () => ({
    effects: ["{users}.{points}"],
    schema: ["alter table {users} add {points} integer default 0"],
    apply: (query, { user }) => query("update {users} set {points} = {points} + 10 where {id} = ?", user),
  }),
  mail: ({ create, insert, linkTo, payloadOf, dialect }, shape) => ({
    effects: ["{mails}"],
    schema: [create("{mails}", `{type} text, {payload} ${dialect.types.json}`, shape.table)],
    apply: (query, order, parent) =>
      insert(query, "{mails}", { type: "receipt", payload: payloadOf(order), ...linkTo(parent) }),
    job: relayOf("{mails}"),
  }),
  message: ({ payloadOf }) => ({
    effects: ["{receipts}"],
    apply: (query, order) => query("select pg_logical_emit_message(true, '{receipts}', ?::text)", payloadOf(order)),
  }),
};

function fee(centsOf: (amount: number) => number): (tables: Tables, shape: Shape) => Side {
  return ({ create, insert, linkTo, orderColumns, rowOf }, shape) => ({
    effects: ["{fees}"],
    schema: [create("{fees}", orderColumns, shape.table)],
    apply: (query, order, parent) =>
      insert(query, "{fees}", { ...rowOf(order, centsOf(order.amount)), ...linkTo(parent) }),
  });
}
