// @module-tag redis
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { DAY, opened, testRestoring, withCells } from "../../../dev/testing/restorable-contract.ts";
import type { RestorableStore } from "../../../model/run/store-state.ts";
import { Reaper } from "../../process/reaper.ts";
import { RedisConnection } from "./connection.ts";
import { startRedis } from "./redis.ts";
import { openRestorable } from "./restorable.ts";

const DATA = `set lease:1 é${DAY} ex 900; hset order:1 at ${DAY} total 5 item7 ${DAY}; rpush mails a ${DAY} a; sadd seen 1 2;
  zadd due 1.5 a; xadd events 1-1 a b; xgroup create events workers 0; xgroup create empty workers $ mkstream;
  setbit bits 0 1; set still 1; select 3; set lease:1 other; select 0`;
const CHANGE = `set lease:2 b; hincrby order:1 total 1; lpop mails; del seen; zincrby due 1 a; xadd events 2-1 c d;
  xreadgroup group workers one streams events >; setbit bits 9 1; incr bull:mail:id; select 3; flushdb; select 0`;
const DUMP = `mget lease:1 lease:2 bits bull:mail:id; hgetall order:1; lrange mails 0 -1; smembers seen; zscore due a;
  xrange events - +; xpending events workers; select 3; get lease:1; select 0`;

const reaper = new Reaper();
let url: string;
let service: RedisConnection;
let store: RestorableStore;
const withTexts = (reply: unknown): unknown =>
  Array.isArray(reply) ? reply.map(withTexts) : Buffer.isBuffer(reply) ? reply.toString("latin1") : reply;
const run = (all: string) =>
  Promise.all(all.split(/;\s+/).map((line) => service.ask(...line.split(" ")).then(withTexts)));
beforeAll(async () => {
  const options = { secrets: [], signal: new AbortController().signal };
  ({ url } = await startRedis(reaper, await reaper.makeDirectory("idemproof-test-"), options));
  service = await RedisConnection.open(url);
  await run(DATA);
  store = opened(await openRestorable(url));
});
afterAll(async () => {
  service[Symbol.dispose]();
  for (const one of [store, reaper]) await one[Symbol.asyncDispose]();
});

testRestoring(() => ({
  store,
  change: () => run(CHANGE),
  changed: ["lease:*", "order:*", "mails", "seen", "due", "events", "bits"].map((name) => `redis:${name}`),
  dump: () => run(DUMP),
}));

test("a key expires when its row says so", async () => {
  const first = await store.read();
  const expiringIn = (ms: number) =>
    withCells(first, (text, column) => (column === "expires" ? new Date(Date.now() + ms).toISOString() : text));
  await store.write(expiringIn(-1));
  expect(await run("exists lease:1")).toEqual([0]);
  await store.write(expiringIn(59_000));
  expect(String(await run("ttl lease:1"))).toMatch(/^5\d$/);
});

test("a worker that waits gets the job of a restored queue", async () => {
  await run("rpush celery job");
  const withJob = await store.read();
  await run("del celery");
  const waiting = run("brpop celery 20");
  await store.write(withJob);
  expect(String(await waiting)).toContain("job");
});

test("a server of the user is refused", async () => {
  vi.stubEnv("IDEMPROOF_REDIS_URL", url);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await openRestorable(url)).toContain("unset the variable");
});

test("the locks and retries of job queues age", async () => {
  const at = Math.floor(Date.now() / 1000) + 60;
  await run(
    `flushall; set bull:pay:1:lock a ex 30; zadd bull:pay:delayed ${at * 4_096_000} 2; zadd rq:scheduled:a ${at} 3`,
  );
  await store.write({ ...(await store.read()), agedMs: 65_000 });
  const due = `zcount bull:pay:delayed 0 ${(at - 65) * 4_096_000}; zcount rq:scheduled:a ${at - 65} ${at - 65}`;
  expect(await run(`exists bull:pay:1:lock; ${due}`)).toEqual([0, 1, 1]);
  expect((await store.read()).jobs).toBe("delayed");
  expect((await store.read()).nextJobAtMs).toBeCloseTo((at - 65) * 1000, -1);
  await run("rpush bull:pay:active 1");
  expect((await store.read()).jobs).toBe("due");
});

test("a retry that a Celery worker holds becomes due", async () => {
  await run('flushall; hset unacked tag [{"headers":{"eta":"2030-01-01T00:03:00.25+02:00"}}]');
  await store.write({ ...(await store.read()), agedMs: 65_000 });
  expect(String(await run("hget unacked tag"))).toContain('"eta":"2030-01-01T00:01:55.25+02:00"');
});

test.each([
  ["BullMQ", "{shop}:pay", "hset {shop}:pay:meta opts.maxLenEvents 10000"],
  ["Bull", "app:jobs:{pay}", "set app:jobs:{pay}:stalled-check 1"],
  ["a queue without a worker", "q:pay", "ping"],
])("%s is known by its keys under any prefix, and the data beside it is compared", async (_, queue, mark) => {
  await run(`flushall; ${mark}; incr ${queue}:id; rpush ${queue}:wait a; incr ${queue}:total; incr invoices:id;
    hset ${queue}:a name book data {} opts {} timestamp 1 atm 1; hset ${queue}:7 amount 5; hset invoices:meta version 2`);
  const { tables, jobs } = await store.read();
  const rows = [...tables.values()].flatMap((table) => [...table.rows.values()]);
  expect(rows.map(({ key }) => key).sort()).toEqual(
    [`${queue}:7`, `${queue}:a`, `${queue}:total`, "invoices:id", "invoices:meta"].sort(),
  );
  expect(rows.flatMap((row) => row["amount"] ?? row["atm"] ?? [])).toEqual(["5"]);
  expect(jobs).toBe("due");
});

test("a pending entry of a stream ages, and keeps its consumer and its count of deliveries", async () => {
  await run(`flushall; select 2; xgroup create orders bookers 0 mkstream; xadd orders 1-1 a b;
    xreadgroup group bookers one streams orders >`);
  for (const agedMs of [65_000, 35_000]) await store.write({ ...(await store.read()), agedMs });
  const [pending] = await run("xpending orders bookers - + 9; select 0");
  expect(String(pending)).toMatch(/,one,1\d{5},1$/);
});
