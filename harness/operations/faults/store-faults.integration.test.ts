// @module-tag redis
/** What each fault does to a real PostgreSQL or Redis. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import { during, type StoreFault } from "../../dev/testing/fault-tests.ts";
import type { Controls } from "../../model/run/controls.ts";
import type { FaultStep } from "../../model/run/fault.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { databaseControls } from "../../service/stores/postgres/database-faults.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { ask } from "../../service/stores/redis/faults.ts";
import { startRedis } from "../../service/stores/redis/redis.ts";

/** How long a test waits to confirm that a write stays blocked. */
const SILENCE_MS = 300;
const PATIENCE = { timeout: 30_000 };

let folder = "";
let reaper: Reaper;
let controls: Controls;
const urls = { postgres: "", redis: "" };

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-store-faults-"));
  reaper = new Reaper();
  const postgres = await startPostgres(reaper, folder);
  const { url, store } = await startRedis(reaper, folder, { secrets: [], signal: new AbortController().signal });
  Object.assign(urls, { postgres: postgres.url, redis: url });
  controls = { database: databaseControls(postgres), ...(store && { store }) };
  await query("create table orders (name text); create unlogged table claims (name text)");
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function connected(): Promise<pg.Client> {
  const client = new pg.Client(urls.postgres).on("error", () => undefined);
  await client.connect();
  return client;
}

async function query(sql: string): Promise<readonly unknown[]> {
  const client = await connected();
  return (await client.query(sql).finally(() => client.end())).rows;
}

const write = () => query("insert into orders values ('one')");
const has = async (key: string): Promise<boolean> => (await ask(urls.redis, [`EXISTS ${key}`])).startsWith(":1");

async function fired(step: FaultStep, meanwhile: () => unknown = () => undefined): Promise<void> {
  expect(await during(step, { controls }, meanwhile)).toMatchObject({ hasFired: true });
}

async function refuses(step: FaultStep, code: string): Promise<void> {
  await fired(step, () => expect(write()).rejects.toMatchObject({ code }));
  await write();
}

const TESTS: Record<StoreFault, () => Promise<void>> = {
  "serialization-failure": () => refuses({ fault: "serialization-failure" }, "40001"),
  deadlock: () => refuses({ fault: "deadlock" }, "40P01"),
  "statement-timeout": () => refuses({ fault: "statement-timeout" }, "57014"),
  "write-refused": () => refuses({ fault: "write-refused", moment: 1, isLastTried: false }, "53100"),

  async "sessions-ended"() {
    const client = await connected();
    await fired({ fault: "sessions-ended" });
    await expect(client.query("select pg_sleep(5)")).rejects.toThrow();
    await write();
  },

  async "connections-exhausted"() {
    const client = await connected();
    let written: Promise<unknown> | undefined;
    await fired({ fault: "connections-exhausted" }, async () => {
      written = client.query("insert into orders values ('late')");
      expect(await Promise.race([written, sleep(SILENCE_MS, "waits")])).toBe("waits");
    });
    expect(await written).toMatchObject({ rowCount: 1 });
    await client.end();
  },

  async "database-crash"() {
    await query("insert into claims values ('lost'); insert into orders values ('kept')");
    await fired({ fault: "database-crash" });
    await expect.poll(() => query("select from claims"), PATIENCE).toEqual([]);
    expect(await query("select from orders where name = 'kept'")).toHaveLength(1);
  },

  async "store-evicts"() {
    await ask(urls.redis, ["SET lasting 1", "SET expiring 1 EX 1000"]);
    await fired({ fault: "store-evicts" });
    expect([await has("lasting"), await has("expiring")]).toEqual([true, false]);
  },

  async "store-restarts"() {
    await ask(urls.redis, ["SET unsaved 1"]);
    await fired({ fault: "store-restarts" });
    expect(await has("unsaved")).toBe(false);
  },

  async "store-fails-over"() {
    await ask(urls.redis, ["SET early 1"]);
    await fired({ fault: "store-fails-over" }, () => ask(urls.redis, ["SET late 1"]));
    expect([await has("early"), await has("late")]).toEqual([true, false]);
  },
};

test.each(Object.entries(TESTS))("%s does what its name says, until it is healed", (_, check) => check());
