/**
 * The axis CLUTTER: harmless writes outside the database, such as a cache or a log file. The service ignores their
 * failures.
 */
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Axes } from "../../axes.ts";
import type { Outside } from "../outside.ts";
import type { Order } from "../part.ts";

export interface Clutter {
  /** Runs before the key is claimed. Returns false if another request is in flight. */
  admits?(outside: Outside, order: Order): Promise<boolean>;
  afterRequest?(outside: Outside, order: Order, status: number): Promise<unknown>;
}

const UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

export const CLUTTERS: Record<Axes["CLUTTER"], Clutter> = {
  none: {},

  cache: {
    afterRequest: async ({ redis }, { operation, reference, amount }, status) =>
      status < 300 && redis?.(["SET", `recent:${operation}`, JSON.stringify({ reference, amount }), "EX", "60"]),
  },

  "rate-limit": {
    afterRequest: async ({ redis }, { user }) => redis?.(["INCR", `usage:${user}`], ["EXPIRE", `usage:${user}`, "60"]),
  },

  /** This lock only saves the database some work. The key mechanism still prevents the duplicates. */
  lock: {
    admits: async ({ redis }, { scopedKey, attempt }) =>
      (await redis?.(["SET", `busy:${scopedKey}`, attempt, "NX", "PX", "1000"])) !== null,
    afterRequest: async ({ redis }, { scopedKey, attempt }) =>
      redis?.(["EVAL", UNLOCK, "1", `busy:${scopedKey}`, attempt]),
  },

  "log-file": {
    async afterRequest({ folder = "" }, { path, key, reference }, status) {
      mkdirSync(join(folder, "logs"), { recursive: true });
      const line = JSON.stringify({ at: new Date(), path, key, reference, status });
      appendFileSync(join(folder, "logs", "app.log"), `${line}\n`);
    },
  },
};
