/**
 * A service with three constantly polled queues: one with Asynq's Redis keys, a Redis list, and a table. Each handler
 * adds its job only after its response. With `BROKEN`, the job of a duplicate books again. Its test is depot-test.ts.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { RedisConnection } from "../../service/stores/redis/connection.ts";
import { type Call, query, serve } from "./studio-kit.ts";

const { BROKEN, REDIS_URL = "" } = process.env;
const LISTS = { asynq: "asynq:{loads}:pending", list: "loads:waiting" };
const SWEEP = "return redis.call('zremrangebyscore', KEYS[1], 0, 1)";
const redis = await RedisConnection.open(REDIS_URL);

await query(`select pg_advisory_xact_lock(1);
  create table if not exists tasks (id serial primary key, key text);
  create table if not exists loads (id serial primary key, key text ${BROKEN ? "" : "unique"}, cents int)`);

async function every(ms: number, work: () => Promise<unknown>): Promise<never> {
  for (;;) await sleep(ms).then(work).catch(console.error);
}

async function book(key: unknown): Promise<void> {
  if (key) await query("insert into loads (key, cents) values ($1, 1250) on conflict do nothing", key);
}

function later(add: (key: string) => Promise<unknown>) {
  return async ({ key }: Call) => void setTimeout(() => add(key).catch(console.error), 40);
}

const bookReply = (reply: unknown) => book(reply && String(reply));
const worker = await RedisConnection.open(REDIS_URL);
const keys = ["pending", "paused", "active", "lease"].map((name) => `asynq:{loads}:${name}`);
void every(250, async () => bookReply(await worker.ask("EVAL", "return redis.call('rpop', KEYS[1])", "4", ...keys)));
void every(100, async () => bookReply(await redis.ask("RPOP", LISTS.list)));
for (const list of Object.values(LISTS)) {
  for (const ms of [700, 3_100])
    void every(ms, () => redis.ask("EVAL", SWEEP, "1", `${list}:${ms > 1_000 ? "old" : "late"}`));
}
void every(100, async () =>
  book((await query("delete from tasks where id = (select min(id) from tasks) returning key"))?.[0]),
);
void every(900, () => redis.ask("ZADD", "asynq:servers", String(Date.now()), "one"));

serve(
  {
    "POST /asynq": later((key) => redis.ask("LPUSH", LISTS.asynq, key)),
    "POST /list": later((key) => redis.ask("LPUSH", LISTS.list, key)),
    "POST /table": later((key) => query("insert into tasks (key) values ($1)", key)),
  },
  async () => undefined,
);
