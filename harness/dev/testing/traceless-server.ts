/**
 * A service whose worker deletes each job, and delivers it where no run can see it. It uses Redis or SQLite.
 * With `BROKEN`, a repeat adds a second job. In SQLite, each request also holds a lock. With an argument, it is the test.
 */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@redis/client";
import Database from "libsql";

const { IDEMPROOF_URL, PORT, FILE = "", REDIS_URL, BROKEN } = process.env;

/** Resolves to false if a request with the same key holds the lock. */
type Order = (key: string) => Promise<boolean>;

function onSqlite(): Order {
  const database = new Database(FILE);
  database.exec(`pragma busy_timeout = 10000; pragma journal_mode = wal; pragma synchronous = off;
    create table if not exists locks (name text primary key);
    create table if not exists orders (key text primary key);
    create table if not exists jobs (id integer primary key, topic text)`);
  const run = (sql: string, ...values: string[]): number => database.prepare(sql).run(values).changes;
  setInterval(() => run("delete from jobs"), 100);
  return async (key) => {
    if (!run("insert or ignore into locks values (?)", key)) return false;
    const work = () =>
      (run("insert or ignore into orders values (?)", key) || BROKEN) &&
      run("insert into jobs (topic) values ('mail')");
    database.transaction(work).immediate();
    setImmediate(() => run("delete from locks where name = ?", key));
    return true;
  };
}

async function onRedis(url: string): Promise<Order> {
  const [redis, worker] = [await createClient({ url }).connect(), await createClient({ url }).connect()];
  const work = async (): Promise<never> => {
    for (;;) await worker.sendCommand(["bzpopmin", "jobs", "0"]);
  };
  void work();
  const script = `if redis.call('sadd', KEYS[1], ARGV[1]) == 1 or ${Boolean(BROKEN)} then redis.call('zadd', KEYS[2], 0, ARGV[2]) end`;
  return (key) => redis.sendCommand(["eval", script, "2", "orders", "jobs", key, randomUUID()]).then(() => true);
}

if (process.argv[2] !== undefined) {
  const headers = { "content-type": "application/json", "idempotency-key": randomUUID() };
  await fetch(`${IDEMPROOF_URL}/orders`, { method: "POST", headers, body: "{}" });
  await sleep(300);
} else {
  const order = REDIS_URL ? await onRedis(REDIS_URL) : onSqlite();
  createServer(async ({ method, headers }, response) => {
    const isDone = method !== "POST" || (await order(String(headers["idempotency-key"])));
    response.writeHead(isDone ? 200 : 409).end("{}");
  }).listen(Number(PORT), "127.0.0.1");
}
