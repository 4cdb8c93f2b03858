/**
 * The SQL fragments that differ between PostgreSQL, MySQL, and SQLite. All other SQL of a generated service is
 * portable.
 */
import type { Axes } from "../axes.ts";

export interface Dialect {
  readonly types: Readonly<Record<"serial" | "uuid" | "key" | "json" | "time", string>>;
  readonly now: string;
  /**
   * The SQL expression for the expiry of a new lease. A lease lasts only one second, so that a run does not wait long
   * for an abandoned key.
   */
  readonly leaseEnd: string;
  readonly forUpdate: string;
  readonly skipLocked: string;
  /** The clause that makes an insert return the new id. */
  readonly returningId: string;
  /** Rewrites an insert so that it does nothing if the primary key exists. */
  unlessPresent(insert: string): string;
  /** The clause that makes an insert into `{cart_lines}` add to the quantity of an existing line. */
  readonly orAddQuantity: string;
  /** An expression that appends the parameter to `items` in the JSON column `{payload}`. */
  readonly withItem: string;
  /** An expression that adds the parameter to `credit` in the JSON column `{payload}`. */
  readonly withCredit: string;
  /** Returns an expression that adds the SQL parameter to a decimal number stored in a text column. */
  plusText(column: string): string;
  /** Updates all rows that no transaction has locked. */
  updateUnlocked(table: string, change: string): string;
  /** Returns the statements for triggers that log each change of `table` in `{audit_log}`. */
  auditTriggers(table: string): readonly string[];
}

const ACTIONS = ["insert", "update", "delete"];
const auditRow = (action: string): string =>
  `insert into {audit_log} ({action}, {payload})
   values ('${action}', json_object('row', ${action === "delete" ? "old" : "new"}.{id}))`;
const ON_CONFLICT_ADD =
  "on conflict ({user_id}, {reference}) do update set {quantity} = {cart_lines}.{quantity} + excluded.{quantity}";

export const DIALECTS: Record<Axes["STORE"], Dialect> = {
  postgres: {
    types: { serial: "serial", uuid: "uuid", key: "text", json: "jsonb", time: "timestamptz" },
    now: "now()",
    leaseEnd: "now() + interval '1 s'",
    forUpdate: "for update",
    skipLocked: "for update skip locked",
    returningId: "returning {id} as id",
    unlessPresent: (insert) => `${insert} on conflict do nothing`,
    orAddQuantity: ON_CONFLICT_ADD,
    withItem: "jsonb_insert({payload}, array['items', '-1'], ?, true)",
    withCredit: "jsonb_set({payload}, array['credit'], to_jsonb(({payload}->>'credit')::numeric + ?))",
    plusText: (column) => `(${column}::numeric + ?)::text`,
    updateUnlocked: (table, change) =>
      `update ${table} set ${change} where {id} in (select {id} from ${table} for no key update skip locked)`,
    auditTriggers: (table) => [
      `create function remember() returns trigger language plpgsql as $$ begin
         insert into {audit_log} ({action}, {payload}) values (tg_op, to_jsonb(coalesce(new, old))); return null; end $$`,
      `create trigger remember after ${ACTIONS.join(" or ")} on ${table} for each row execute function remember()`,
    ],
  },
  mysql: {
    types: {
      serial: "integer auto_increment",
      uuid: "char(36)",
      key: "varchar(500) character set utf8mb4 collate utf8mb4_bin",
      json: "json",
      time: "datetime(3)",
    },
    now: "now(3)",
    leaseEnd: "now(3) + interval 1 second",
    forUpdate: "for update",
    skipLocked: "for update skip locked",
    returningId: "",
    unlessPresent: (insert) => insert.replace("insert", "insert ignore"),
    orAddQuantity: "on duplicate key update {quantity} = {quantity} + values({quantity})",
    withItem: "json_array_append({payload}, '$.items', json_extract(?, '$'))",
    withCredit: `json_set({payload}, '$.credit',
      cast(json_extract({payload}, '$.credit') as decimal(60, 2)) + cast(? as decimal(60, 2)))`,
    plusText: (column) => `cast(${column} as decimal(20, 2)) + cast(? as decimal(20, 2))`,
    updateUnlocked: (table, change) =>
      `update ${table} join (select {id} from ${table} for update skip locked) unlocked using ({id}) set ${change}`,
    auditTriggers: (table) =>
      ACTIONS.map(
        (action) => `create trigger after_${action} after ${action} on ${table} for each row ${auditRow(action)}`,
      ),
  },
  sqlite: {
    types: { serial: "integer", uuid: "text", key: "text", json: "text", time: "text" },
    now: "strftime('%Y-%m-%d %H:%M:%f', 'now')",
    leaseEnd: "strftime('%Y-%m-%d %H:%M:%f', 'now', '+1 second')",
    forUpdate: "",
    skipLocked: "",
    returningId: "",
    unlessPresent: (insert) => `${insert} on conflict do nothing`,
    orAddQuantity: ON_CONFLICT_ADD,
    withItem: "json_insert({payload}, '$.items[#]', json(?))",
    withCredit: "json_set({payload}, '$.credit', round(json_extract({payload}, '$.credit') + ?, 2))",
    plusText: (column) => `printf('%.2f', ${column} + ?)`,
    updateUnlocked: (table, change) => `update ${table} set ${change}`,
    auditTriggers: (table) =>
      ACTIONS.map(
        (action) => `create trigger after_${action} after ${action} on ${table} begin ${auditRow(action)}; end`,
      ),
  },
};
