/**
 * The axis SECOND: a business write outside the database. No transaction covers both stores, so the write is
 * idempotent, and runs before each successful response, even a replay. If Redis loses the write, it also loses the key
 * that marks the write as applied.
 */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Axes } from "../../axes.ts";
import type { Second } from "../outside.ts";
import type { Order } from "../part.ts";
import { provider } from "./provider.ts";

export const SECONDS: Record<Axes["SECOND"], Second> = {
  none: {},

  "redis-counter": script("credit", "'INCRBY', KEYS[2], ARGV[2]"),
  "redis-list": script("purchases", "'RPUSH', KEYS[2], cjson.encode({ amount = ARGV[2], reference = ARGV[3] })"),
  "redis-stream": script("journal", "'XADD', KEYS[2], '*', 'amount', ARGV[2], 'reference', ARGV[3]"),

  "redis-hash": {
    effects: ["redis.ticket"],
    finish: async ({ outside }, order, name) => outside.redis?.(ticketOf(order, name)).then(() => 1),
  },

  "redis-multi": {
    effects: ["redis.ticket", "redis.owned"],
    finish: async ({ outside }, order, name) =>
      outside.redis?.(ticketOf(order, name), ["SADD", `owned:${order.user}`, name]).then(() => 1),
  },

  /** Writes one file per order. Appending to a shared file and marking that as done would not be atomic. */
  file: {
    effects: ["file.tickets"],
    async finish({ outside: { folder = "" } }, { attempt, reference, amount }, name) {
      const draft = join(folder, "tickets", `${attempt}.tmp`);
      mkdirSync(join(folder, "tickets"), { recursive: true });
      writeFileSync(draft, JSON.stringify({ reference, amount }));
      renameSync(draft, join(folder, "tickets", `${name}.json`));
      return 1;
    },
  },

  database: {
    effects: ["bookings"],
    finish: async ({ outside }, { reference, amount }, name) =>
      outside.books
        ?.query("insert into bookings values (?, ?, ?) on conflict do nothing", name, reference, amount)
        .then(() => 1),
  },

  provider,
};

export const BOOKS_SCHEMA = "create table bookings (name text primary key, reference text, amount bigint)";

/** Uses a Lua script, because only a script can add to a value and mark the write as applied atomically. */
function script(key: string, write: string): Second {
  return {
    effects: [`redis.${key}`],
    async finish({ axes, outside }, { user, attempt, amount, reference }, name) {
      // The defect mistakes the request's own "applied" mark for a lock that it holds, and writes again.
      const again = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call(${write}) return 2 end`;
      const source = `${axes.DEFECT === "write-resent" ? again : ""}
        if redis.call('SET', KEYS[1], ARGV[1], 'NX') then redis.call(${write}) end return 1`;
      const keys = [`applied:${name}`, `${key}:${user}`];
      return outside.redis?.(["EVAL", source, "2", ...keys, attempt, String(amount), reference]);
    },
  };
}

function ticketOf({ amount, reference }: Order, name: string): readonly string[] {
  return ["HSET", `ticket:${name}`, "amount", String(amount), "reference", reference];
}
