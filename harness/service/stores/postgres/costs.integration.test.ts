import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Reaper } from "../../process/reaper.ts";
import { DatabaseCostMeter, isDurable } from "./costs.ts";
import { startPostgres } from "./postgres.ts";
import { PostgresSession } from "./session.ts";

let logs = "";
let reaper: Reaper;
let url = "";
let client: PostgresSession;
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), "idemproof-costs-"));
  reaper = new Reaper();
  ({ url } = await startPostgres(reaper, logs, { secrets: [], signal: new AbortController().signal, isBench: true }));
  client = await PostgresSession.open(url);
  await client.query("create table orders (id int primary key, note text)");
});
afterAll(async () => {
  await client.end();
  await reaper[Symbol.asyncDispose]();
  await rm(logs, { recursive: true, force: true });
});

async function openMeter(): Promise<DatabaseCostMeter> {
  const opened = await DatabaseCostMeter.open(url);
  if ("reason" in opened) throw new Error(opened.reason);
  return opened.meter;
}

test("the statements, commits, and bytes of a request are counted exactly, without what runs beside only some requests", async () => {
  await using meter = await openMeter();
  await using background = await PostgresSession.open(url);
  let id = 0;
  const cleanUpBesideSome = async (): Promise<void> => {
    if (id % 3 === 0) await background.query("delete from orders where id < 0");
  };
  const insert = await meter.measure(10, async () => {
    id += 1;
    await client.query("begin");
    await client.query("insert into orders values ($1, $2)", [id, "x".repeat(100)]);
    await cleanUpBesideSome();
    await client.query("update orders set note = $2 where id = $1", [id, "y".repeat(100)]);
    await client.query("commit");
  });
  const read = await meter.measure(10, async () => {
    id += 1;
    await cleanUpBesideSome();
    await client.query("select from orders where id = $1", [id]);
  });
  expect(insert).toMatchObject({ statements: 4, commits: 1, "dead-rows": 1 });
  expect(insert["wal-bytes"]).toBeGreaterThan(200);
  expect(insert["row-bytes"]).toBeGreaterThan(100);
  expect(insert["row-bytes"]).toBeLessThan(200);
  expect(insert["index-bytes"]).toBeGreaterThan(8);
  expect(read).toMatchObject({ statements: 1, commits: 0, "wal-bytes": 0, "row-bytes": 0, "dead-rows": 0 });
});

test("a transaction that is rolled back is not a commit, even if it wrote something", async () => {
  await using meter = await openMeter();
  await client.query("insert into orders values (-1, '')");
  const failing = await meter.measure(5, async () => {
    await client.query("insert into orders values (-1, '')").catch(() => undefined);
    await client.query("select from orders where id = -1");
  });
  expect(failing).toMatchObject({ statements: 1, commits: 0 });
  const nested = await meter.measure(5, async () => {
    await client.query("begin; savepoint a; update orders set note = '' where id = -1; release a; commit");
  });
  expect(nested).toMatchObject({ commits: 1 });
});

test("the database of a bench is durable", async () => {
  expect(await isDurable(url)).toBe(true);
});

test("a user who may not read other users' statements counts the own ones", async () => {
  await using _ = await openMeter();
  await client.query("create role counting login in role pg_read_server_files, pg_stat_scan_tables");
  await client.query("grant create on database idemproof to counting");
  await client.query("grant usage on schema idemproof_costs to counting");
  await client.query("grant select on orders to counting");
  const ofUser = url.replace("postgres@", "counting@");
  const opened = await DatabaseCostMeter.open(ofUser);
  if ("reason" in opened) throw new Error(opened.reason);
  await using meter = opened.meter;
  await using session = await PostgresSession.open(ofUser);
  const read = await meter.measure(5, async () => {
    await session.query("select from orders where id = 0");
  });
  expect(read).toMatchObject({ statements: 1, commits: 0 });
});
