/** The axis MECHANISM: how a service stores its keys. Each step throws `KeyTaken` if another request owns the key. */
import type { Axes } from "../../axes.ts";
import { type Id, KeyTaken, type Order, type Part, type Query, type Row } from "../part.ts";
import type { Tables } from "../tables.ts";
import type { Shape } from "./shapes.ts";

export interface KeyRecord {
  readonly fingerprint: string;
  /** The id of the result, or undefined while the first request is in flight. */
  readonly id: Id | undefined;
}

export interface Mechanism extends Part {
  find?(query: Query, order: Order): Promise<KeyRecord | undefined>;
  /** Runs before the transaction. */
  claim?(query: Query, order: Order): Promise<void>;
  /** Runs at the start of the transaction. */
  enter?(query: Query, order: Order): Promise<void>;
  /** Returns the key columns to store in the business row. */
  columnsOf?(order: Order): Row;
  complete?(query: Query, order: Order, id: Id): Promise<unknown>;
  /** Runs after an error. */
  release?(query: Query, order: Order): Promise<unknown>;
}

const STORE_RESPONSE = "update {idempotency_keys} set {response} = ? where {idempotency_key} = ?";

export const MECHANISMS: Record<Axes["MECHANISM"], (tables: Tables, shape: Shape) => Mechanism> = {
  /** Inserts the key into a unique column, in the transaction of the effect. */
  unique: (tables) => ({
    schema: [keyTable(tables)],
    find,
    enter: async (query, order) => mustWin(tables, await addKey(tables, query, order, null)),
    complete: (query, order, id) => query(STORE_RESPONSE, JSON.stringify({ id }), order.scopedKey),
  }),

  advisory: (tables) => ({
    schema: [keyTable(tables)],
    find,
    async enter(query, order) {
      await query("select pg_advisory_xact_lock(hashtextextended(?, 0))", order.scopedKey);
      if (tables.axes.DEFECT !== "check-then-act") mustWin(tables, !(await find(query, order)));
    },
    complete: (query, order, id) => addKey(tables, query, order, JSON.stringify({ id })),
  }),

  /**
   * Commits a claim first. After the lease expires, a retry takes the claim over, and the old holder cannot complete.
   */
  lease(tables) {
    const { types, now, unlessPresent } = tables.dialect;
    const leaseEnd = leaseEndOf(tables);
    const insert =
      unlessPresent(`insert into {idempotency_keys} ({holder}, {idempotency_key}, {fingerprint}, {locked_until})
      values (?, ?, ?, ${leaseEnd})`);
    const takeOver = `update {idempotency_keys} set {holder} = ?, {locked_until} = ${leaseEnd}
      where {idempotency_key} = ? and {fingerprint} = ? and {response} is null and {locked_until} < ${now}`;
    const release =
      "delete from {idempotency_keys} where {idempotency_key} = ? and {holder} = ? and {response} is null";
    return {
      schema: [keyTable(tables, `, {holder} ${types.uuid}, {locked_until} ${types.time}`)],
      find,
      async claim(query, { attempt, scopedKey, fingerprint }) {
        const wins = async (sql: string) => (await query(sql, attempt, scopedKey, fingerprint)).changed > 0;
        mustWin(tables, (await wins(insert)) || (await wins(takeOver)));
      },
      async complete(query, { scopedKey, attempt }, id) {
        const { changed } = await query(
          `${STORE_RESPONSE} and {holder} = ?`,
          JSON.stringify({ id }),
          scopedKey,
          attempt,
        );
        mustWin(tables, changed > 0);
      },
      release: (query, { scopedKey, attempt }) => query(release, scopedKey, attempt),
    };
  },

  /** Stores the key in a unique column of the business row. */
  column: ({ dialect, axes }, { table }) => ({
    logs: [`${table}.{idempotency_key}`, `${table}.{fingerprint}`],
    schema: [
      `alter table ${table} add {idempotency_key} ${dialect.types.key}`,
      `alter table ${table} add {fingerprint} text`,
      `create ${axes.DEFECT === "check-then-act" ? "" : "unique"} index by_key on ${table} ({idempotency_key})`,
    ],
    async find(query, { scopedKey }) {
      const sql = `select {fingerprint} as fingerprint, {id} as id from ${table} where {idempotency_key} = ? order by 2`;
      return (await query(sql, scopedKey)).rows[0] as KeyRecord | undefined;
    },
    columnsOf: ({ scopedKey, fingerprint }) => ({ idempotency_key: scopedKey, fingerprint }),
  }),

  none: () => ({}),
};

function leaseEndOf({ axes, dialect }: Tables): string {
  if (axes.DEFECT === "claim-for-ever") return "null";
  return axes.DEFECT === "claim-for-a-day" ? `${dialect.now} + interval '24' hour` : dialect.leaseEnd;
}

function keyTable({ dialect: { types }, createdAt }: Tables, columns = ""): string {
  return `create table {idempotency_keys} ({idempotency_key} ${types.key} primary key, {fingerprint} text,
    {response} ${types.json}, ${createdAt}${columns})`;
}

async function find(query: Query, { scopedKey }: Order): Promise<KeyRecord | undefined> {
  const sql =
    "select {fingerprint} as fingerprint, {response} as response from {idempotency_keys} where {idempotency_key} = ?";
  const [row] = (await query(sql, scopedKey)).rows;
  if (!row) return undefined;
  // Some drivers return a JSON column as a string, so parse it here.
  const response = (typeof row["response"] === "string" ? JSON.parse(row["response"]) : row["response"]) as {
    id: Id;
  } | null;
  return { fingerprint: String(row["fingerprint"]), id: response?.id };
}

async function addKey({ dialect }: Tables, query: Query, order: Order, response: string | null): Promise<boolean> {
  const insert = "insert into {idempotency_keys} ({idempotency_key}, {fingerprint}, {response}) values (?, ?, ?)";
  return (await query(dialect.unlessPresent(insert), order.scopedKey, order.fingerprint, response)).changed > 0;
}

/** Throws if the request lost the race for its key. The defect `check-then-act` skips this check. */
function mustWin({ axes }: Tables, hasWon: boolean): void {
  if (!hasWon && axes.DEFECT !== "check-then-act") throw new KeyTaken();
}
