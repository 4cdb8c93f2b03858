/** The axis NOISE: harmless database writes, such as audit logs, which do not count as business effects. */
import type { Axes } from "../../axes.ts";
import type { Id, Order, Part, Query } from "../part.ts";
import type { Tables } from "../tables.ts";
import type { Shape } from "./shapes.ts";

export interface Noise extends Part {
  beforeRequest?(query: Query, order: Order): Promise<unknown>;
  inTransaction?(query: Query): Promise<unknown>;
  /** Runs after the commit. The service ignores errors from this hook and from `afterRequest`. */
  afterCommit?(query: Query, id: Id): Promise<unknown>;
  afterRequest?(query: Query, order: Order, status: number): Promise<unknown>;
}

const JOB_MS = 1000;

export const NOISES: Record<Axes["NOISE"], (tables: Tables, shape: Shape) => Noise> = {
  none: () => ({}),

  audit: ({ dialect, createdAt }, { table }) => ({
    schema: [
      `create table {audit_log} ({id} ${dialect.types.serial} primary key, {action} text,
         {payload} ${dialect.types.json}, ${createdAt})`,
      ...dialect.auditTriggers(table),
    ],
  }),

  "request-log": ({ create, insert, createdAt }) => ({
    schema: [
      create(
        "{request_log}",
        `{user_id} integer, {method} text, {path} text, {status} integer, {idempotency_key} text, ${createdAt}`,
      ),
    ],
    afterRequest: (query, { user, path, key }, status) =>
      insert(query, "{request_log}", { user_id: user, method: "POST", path, status, idempotency_key: key }),
  }),

  "last-seen": ({ dialect }) => ({
    schema: [
      `alter table {users} add {last_seen_at} ${dialect.types.time}`,
      "alter table {users} add {request_count} integer default 0",
    ],
    beforeRequest: (query, { user }) =>
      query(
        `update {users} set {last_seen_at} = ${dialect.now}, {request_count} = {request_count} + 1 where {id} = ?`,
        user,
      ),
  }),

  /** Each order increments a counter, as services do for gapless invoice numbers. */
  invoice: ({ create, fill }) => ({
    schema: [create("{counters}", "{last_invoice} integer"), fill("{counters}", "{last_invoice}", 1, () => "1000")],
    inTransaction: (query) => query("update {counters} set {last_invoice} = {last_invoice} + 1"),
  }),

  /** A job that rewrites every business row. */
  sweep: ({ dialect }, { table }) => ({
    logs: [`${table}.{age}`],
    schema: [`alter table ${table} add {age} integer default 0`],
    job: { everyMs: JOB_MS, run: ({ query }) => query(dialect.updateUnlocked(table, "{age} = {age} + 1")) },
  }),

  /** A job that changes the same balance as the orders do, but by a different amount. */
  interest: ({ axes, dialect, money }) => ({
    job: {
      everyMs: JOB_MS,
      run: ({ query }) =>
        axes.SHAPE === "balance"
          ? query(dialect.updateUnlocked("{accounts}", `{balance} = ${money.plus("{balance}")}`), money.of(700))
          : query(dialect.updateUnlocked("{users}", "{points} = {points} + 3")),
    },
  }),

  /** Sets a timestamp after the commit. The write is best-effort, so a fault may leave the column empty. */
  stamp: ({ dialect }, { table }) => ({
    logs: [`${table}.{notified_at}`],
    schema: [`alter table ${table} add {notified_at} ${dialect.types.time}`],
    afterCommit: (query, id) => query(`update ${table} set {notified_at} = ${dialect.now} where {id} = ?`, id),
  }),
};
