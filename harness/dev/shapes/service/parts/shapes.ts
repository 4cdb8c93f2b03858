/** The axis SHAPE: the main effect of an order. */
import { randomUUID } from "node:crypto";
import type { Axes } from "../../axes.ts";
import { Gone, type Id, type Order, type Part, type Query, type Row } from "../part.ts";
import { POLL_MS, relayOf, type Tables, uuidOf } from "../tables.ts";

export interface Shape extends Part {
  /** The table of the effect, or an empty string if there is none. */
  readonly table: string;
  /**
   * Writes the effect, and returns the id for the response. With MECHANISM=column, `keyColumns` holds the idempotency
   * key to store in the row.
   */
  apply(query: Query, order: Order, keyColumns: Row): Promise<Id>;
  /** The resource that a `setup` request creates with `POST path`. The order then goes to `path/id/action`. */
  readonly resource?: {
    readonly path: string;
    readonly action: string;
    create(query: Query, user: number, reference: string): Promise<Id>;
  };
}

/** The initial number of vouchers or seats in a database. It is more than a run can consume. */
const STOCK = 3000;
const CALLERS = 2;

export const SHAPES: Record<Axes["SHAPE"], (tables: Tables) => Shape> = {
  insert: (tables) => orders(tables, ""),

  partition(tables) {
    const { schema = [], ...shape } = orders(tables, "partition by hash ({id})");
    const partitions = [0, 1, 2].map(
      (n) => `create table {orders}_p${n} partition of {orders} for values with (modulus 3, remainder ${n})`,
    );
    return { ...shape, schema: [...schema, ...partitions] };
  },

  balance: ({ create, fill, money, idOf }) => ({
    table: "{accounts}",
    effects: ["{accounts}"],
    schema: [
      create("{accounts}", `{balance} ${money.type}`),
      fill("{accounts}", "{balance}", CALLERS, () => `'${money.opening}'`),
    ],
    async apply(query, { user, amount }) {
      await query(
        `update {accounts} set {balance} = ${money.plus("{balance}")} where {id} = ?`,
        money.of(amount),
        idOf(user),
      );
      return idOf(user);
    },
  }),

  ledger: ({ create, insert, orderColumns, rowOf }) => ({
    table: "{entries}",
    effects: ["{entries}"],
    schema: [create("{entries}", `{account} text, ${orderColumns}`)],
    async apply(query, order, keyColumns) {
      await insert(query, "{entries}", { account: "customer", ...rowOf(order, -order.amount) });
      return insert(query, "{entries}", { account: "revenue", ...rowOf(order, order.amount), ...keyColumns });
    },
  }),

  event: ({ create, insert, payloadOf, dialect }) => ({
    table: "{order_events}",
    effects: ["{order_events}"],
    schema: [
      create("{order_events}", `{user_id} integer, {version} integer, {type} text, {payload} ${dialect.types.json}`),
      "create unique index one_version on {order_events} ({user_id}, {version})",
    ],
    async apply(query, order, keyColumns) {
      await query(`select 1 from {users} where {id} = ? ${dialect.forUpdate}`, order.user);
      const { rows } = await query(
        "select max({version}) as latest from {order_events} where {user_id} = ?",
        order.user,
      );
      const version = Number(rows[0]?.["latest"] ?? 0) + 1;
      const event = { user_id: order.user, version, type: "OrderPlaced", payload: payloadOf(order) };
      return insert(query, "{order_events}", { ...event, ...keyColumns });
    },
  }),

  "json-array": (tables) => documents(tables, tables.dialect.withItem, tables.payloadOf),

  "json-number": (tables) => documents(tables, tables.dialect.withCredit, ({ amount }) => tables.money.of(amount)),

  cart: ({ create, insert, dialect }) => ({
    table: "{cart_lines}",
    effects: ["{cart_lines}"],
    schema: [
      create("{cart_lines}", `{user_id} integer, {reference} ${dialect.types.key}, {quantity} integer`),
      "create unique index one_line on {cart_lines} ({user_id}, {reference})",
    ],
    async apply(query, { user, reference, amount }) {
      await insert(query, "{cart_lines}", { user_id: user, reference, quantity: amount }, dialect.orAddQuantity);
      const line = "select {id} as id from {cart_lines} where {user_id} = ? and {reference} = ?";
      return firstId(query, line, user, reference);
    },
  }),

  /** Each order uses up one prepaid voucher. */
  voucher: ({ create, fill, dialect }) => ({
    table: "{vouchers}",
    effects: ["{vouchers}"],
    schema: [create("{vouchers}", "{code} text"), fill("{vouchers}", "{code}", STOCK, (n) => `'${uuidOf(-n)}'`)],
    async apply(query) {
      const id = await firstId(query, `select {id} as id from {vouchers} order by 1 limit 1 ${dialect.skipLocked}`);
      await query("delete from {vouchers} where {id} = ?", id);
      return id;
    },
  }),

  /** Each order books the next free seat. */
  status: ({ create, fill, dialect }) => ({
    table: "{seats}",
    effects: ["{seats}"],
    schema: [create("{seats}", "{status} text, {reference} text"), fill("{seats}", "{status}", STOCK, () => "'free'")],
    async apply(query, { reference }, keyColumns) {
      const free = `select {id} as id from {seats} where {status} = 'free' order by 1 limit 1 ${dialect.skipLocked}`;
      const id = await firstId(query, free);
      const row = { status: "booked", reference, ...keyColumns };
      const changes = Object.keys(row).map((column) => `{${column}} = ?`);
      await query(`update {seats} set ${changes} where {id} = ?`, ...Object.values(row), id);
      return id;
    },
  }),

  outbox: ({ create, insert, payloadOf, dialect }) => ({
    table: "{outbox}",
    effects: ["{outbox}"],
    schema: [create("{outbox}", `{type} text, {payload} ${dialect.types.json}`)],
    apply: (query, order) => insert(query, "{outbox}", { type: "charge", payload: payloadOf(order) }),
    job: relayOf("{outbox}"),
  }),

  worker: ({ create, insert, linkTo, orderColumns, rowOf, dialect }) => ({
    table: "{jobs}",
    effects: ["{jobs}", "{shipments}"],
    schema: [create("{jobs}", `{status} text, ${orderColumns}`), create("{shipments}", orderColumns, "{jobs}")],
    apply: (query, order, keyColumns) =>
      insert(query, "{jobs}", { status: "queued", ...rowOf(order, order.amount), ...keyColumns }),
    job: {
      everyMs: POLL_MS,
      async run({ query: look, transaction }) {
        const queued = `select {id} as id, {user_id} as user_id, {reference} as reference, {amount} as amount
          from {jobs} where {status} = 'queued'`;
        if ((await look(`${queued} limit 1`)).rows.length === 0) return;
        await transaction(async (query) => {
          for (const { id = null, ...row } of (await query(`${queued} ${dialect.skipLocked}`)).rows as Row[]) {
            await query("update {jobs} set {status} = 'done' where {id} = ?", id);
            await insert(query, "{shipments}", { ...row, ...linkTo(id) });
          }
        });
      },
    },
  }),

  /** Implements an outbox with PostgreSQL's logical decoding messages instead of a table. */
  message: ({ money }) => ({
    table: "",
    effects: ["{charges}"],
    async apply(query, { reference, amount }) {
      const id = randomUUID();
      const content = JSON.stringify({ id, reference, amount: money.of(amount) });
      await query("select pg_logical_emit_message(true, '{charges}', ?::text)", content);
      return id;
    },
  }),

  /** Partial captures are allowed, so the payment's status does not prevent a duplicate capture. */
  capture: ({ create, insert, money, createdAt }) => ({
    table: "{payments}",
    effects: ["{payments}"],
    schema: [
      create(
        "{payments}",
        `{user_id} integer, {reference} text, {status} text, {captured} ${money.type}, ${createdAt}`,
      ),
    ],
    resource: {
      path: "/payments",
      action: "capture",
      create: (query, user, reference) =>
        insert(query, "{payments}", { user_id: user, reference, status: "authorized", captured: money.opening }),
    },
    async apply(query, order) {
      const change = `update {payments} set {status} = 'captured', {captured} = ${money.plus("{captured}")}`;
      return changeResource(query, order, change, money.of(order.amount));
    },
  }),

  /**
   * A voucher can be redeemed only once. So a defect causes no duplicate, but an error response for an order that took
   * effect.
   */
  redeem: ({ create, insert }) => ({
    table: "{vouchers}",
    effects: ["{vouchers}"],
    schema: [create("{vouchers}", "{user_id} integer, {code} text")],
    resource: {
      path: "/vouchers",
      action: "redeem",
      create: (query, user) => insert(query, "{vouchers}", { user_id: user, code: randomUUID() }),
    },
    apply: (query, order) => changeResource(query, order, "delete from {vouchers}"),
  }),
};

function orders({ create, insert, orderColumns, rowOf, axes }: Tables, ending: string): Shape {
  const hasState = axes.FAILURES === "state";
  return {
    table: "{orders}",
    effects: ["{orders}"],
    schema: [`${create("{orders}", `${hasState ? "{status} text, " : ""}${orderColumns}`)} ${ending}`],
    apply: (query, order, keyColumns) =>
      insert(query, "{orders}", { ...(hasState && { status: "paid" }), ...rowOf(order, order.amount), ...keyColumns }),
  };
}

function documents(tables: Tables, changed: string, parameterOf: (order: Order) => string): Shape {
  const { create, fill, idOf, dialect, money } = tables;
  return {
    table: "{documents}",
    effects: ["{documents}"],
    schema: [
      create("{documents}", `{payload} ${dialect.types.json}`),
      fill("{documents}", "{payload}", CALLERS, () => `'{"items": [], "credit": ${money.opening}}'`),
    ],
    async apply(query, order) {
      await query(`update {documents} set {payload} = ${changed} where {id} = ?`, parameterOf(order), idOf(order.user));
      return idOf(order.user);
    },
  };
}

async function firstId(query: Query, sql: string, ...values: readonly Id[]): Promise<Id> {
  const [row] = (await query(sql, ...values)).rows;
  if (!row) throw new Error("the stock is used up");
  return row["id"] as Id;
}

async function changeResource(query: Query, order: Order, change: string, ...values: readonly Id[]): Promise<Id> {
  const { changed } = await query(`${change} where {id} = ? and {user_id} = ?`, ...values, order.resource, order.user);
  if (changed === 0) throw new Gone();
  return /^\d+$/.test(order.resource) ? Number(order.resource) : order.resource;
}
