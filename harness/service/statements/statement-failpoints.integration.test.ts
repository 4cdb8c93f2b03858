import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { READY, ScriptedPostgres } from "../../dev/testing/scripted-postgres.ts";
import type { Directive } from "../../model/run/injection.ts";
import { Reaper } from "../process/reaper.ts";
import { momentsOfFirstUse } from "../store-proxy/moments.ts";
import { StoreProxy } from "../store-proxy/store-proxy.ts";
import { PostgresDialect } from "../stores/postgres/dialect.ts";
import { message } from "../stores/postgres/messages.ts";
import { startPostgres } from "../stores/postgres/postgres.ts";
import type { Sender } from "./request-names.ts";
import { StatementFailpoints } from "./statement-failpoints.ts";

const ENDPOINT = "create-order";
const LONG_MS = 500;

let folder = "";
let reaper: Reaper;
let proxy: StoreProxy;
/** The connections of the target. */
let pool: pg.Pool;
let failpoints: StatementFailpoints;
let orders = 0;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-statement-failpoints-"));
  reaper = new Reaper();
  const url = new URL((await startPostgres(reaper, folder)).url);
  proxy = new StoreProxy();
  url.port = String(
    await proxy.addListener({
      name: "postgres",
      dialect: PostgresDialect,
      upstream: { host: url.hostname, port: Number(url.port) },
    }),
  );
  pool = new pg.Pool({ connectionString: url.href });
  pool.on("error", () => undefined);
  await pool.query("create table keys (key text primary key); create table ledger (reference text)");
  failpoints = new StatementFailpoints([proxy]);
  failpoints.slowDown(LONG_MS);
  const first = requestOf();
  const seen = await failpoints.statementsOf(first, () => place(first));
  failpoints.learn(ENDPOINT, momentsOfFirstUse(seen, ["ledger"]));
});
beforeEach(async () => {
  await pool.query("truncate keys, ledger");
});
afterAll(async () => {
  await pool.end();
  await proxy[Symbol.asyncDispose]();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

type Request = Sender & { readonly key: string };

function requestOf(): Request {
  orders += 1;
  const digits = String(orders).padStart(12, "0");
  const request = {
    key: `00000000-0000-4000-8000-${digits}`,
    reference: `ip00000000-0000${digits}`,
    endpoint: ENDPOINT,
  };
  failpoints.expect(request);
  return request;
}

/** Places an order. The claim commits by itself, and the effect follows in a transaction. */
async function place({ key, reference }: Request): Promise<void> {
  await pool.query("insert into keys values ($1)", [key]);
  const client = await pool.connect();
  client.on("error", () => undefined);
  try {
    await client.query("begin");
    await client.query("insert into ledger values ($1)", [reference]);
    await client.query("commit");
    client.release();
  } catch (error) {
    client.release(true);
    throw error;
  }
}

async function rowsIn(table: string): Promise<number> {
  return (await pool.query(`select from ${table}`)).rowCount ?? 0;
}

/** Starts a request with a fault at `phase`, and completes a second request without a fault. */
async function fired(phase: string, directive: Directive): Promise<{ heal: () => void; placed: Promise<void> }> {
  const request = requestOf();
  const heal = failpoints.arm({ key: request.key, phase, pass: 1 }, async () => directive);
  const placed = place(request);
  placed.catch(() => undefined);
  await place(requestOf());
  return { heal, placed };
}

test("the phases of a request are found in its statements", () => {
  expect(failpoints.phasesOf(ENDPOINT)).toEqual([
    "before-claim",
    "claimed",
    "before-effect",
    "before-commit",
    "committed",
  ]);
});

test.each([
  ["before-claim", 0, 1],
  ["claimed", 1, 1],
  ["before-effect", 1, 1],
  ["before-commit", 1, 1],
  ["committed", 1, 2],
])("a request that fails at %s leaves behind what it had committed", async (phase, keys, effects) => {
  const { heal, placed } = await fired(phase, { do: "throw" });
  await expect(placed).rejects.toThrow();
  heal();
  expect([await rowsIn("keys"), await rowsIn("ledger")]).toEqual([keys + 1, effects]);
});

test("a request that is delayed goes on, and others do not wait for it", async () => {
  const from = performance.now();
  const { heal, placed } = await fired("before-commit", { do: "delay", ms: LONG_MS });
  expect(await rowsIn("ledger")).toBe(1);
  await placed;
  expect(performance.now() - from).toBeGreaterThanOrEqual(LONG_MS - 1);
  heal();
  expect(await rowsIn("ledger")).toBe(2);
});

test("a request that hangs never goes on", async () => {
  const { heal, placed } = await fired("claimed", { do: "hang" });
  expect(await rowsIn("ledger")).toBe(1);
  heal();
  await expect(placed).rejects.toThrow();
  expect([await rowsIn("keys"), await rowsIn("ledger")]).toEqual([2, 1]);
});

test("a request that is to be slow has its key and takes its time", async () => {
  const from = performance.now();
  const request = requestOf();
  const end = failpoints.expect(request, "slow");
  const placed = place(request);
  await place(requestOf());
  expect([await rowsIn("keys"), await rowsIn("ledger")]).toEqual([2, 1]);
  await placed;
  expect(performance.now() - from).toBeGreaterThanOrEqual(LONG_MS - 1);
  end();
});

test("a duplicate that makes the same statement is not held too", async () => {
  const request = requestOf();
  const statement = () => pool.query("insert into ledger values ($1)", [request.reference]);
  const took = async (): Promise<number> => {
    const end = failpoints.expect(request, "slow");
    const from = performance.now();
    await statement();
    end();
    return performance.now() - from;
  };
  expect(await took()).toBeGreaterThanOrEqual(LONG_MS - 1);
  // Poll, because a busy machine can delay one duplicate. An active hold would delay all of them.
  await expect.poll(took).toBeLessThan(LONG_MS - 1);
});

test("a request that is to fail fails after its claim and before its effect", async () => {
  const request = requestOf();
  const end = failpoints.expect(request, "fails");
  await expect(place(request)).rejects.toMatchObject({ code: "53100" });
  end();
  expect([await rowsIn("keys"), await rowsIn("ledger")]).toEqual([1, 0]);
});

test("a connection can be used again after one of its commits was refused", async () => {
  const request = requestOf();
  const heal = failpoints.arm({ key: request.key, phase: "before-commit", pass: 1 }, async () => ({ do: "throw" }));
  const client = await pool.connect();
  await client.query("insert into keys values ($1)", [request.key]);
  await client.query("begin");
  await client.query("insert into ledger values ($1)", [request.reference]);
  await expect(client.query("commit")).rejects.toMatchObject({ code: "53100" });
  heal();
  expect(await rowsIn("ledger")).toBe(0);
  await client.query("insert into ledger values ('alone')");
  client.release();
  expect(await rowsIn("ledger")).toBe(1);
});

test("a request that hangs does not hold up others that share its connection", async () => {
  await using postgres = await ScriptedPostgres.start(() => [READY]);
  const shared = new StatementFailpoints([postgres.proxy]);
  const name = "select from keys where key = ?";
  const moment = { position: "before", name, pass: 1, isPublished: true, isLast: true, words: "" } as const;
  shared.learn(ENDPOINT, new Map([["replaying", moment]]));
  const hanging = requestOf();
  shared.expect(hanging);
  const heal = shared.arm({ key: hanging.key, phase: "replaying", pass: 1 }, async () => ({ do: "hang" }));
  const client = (await postgres.client()).resume();
  const before = client.bytesRead;
  for (const key of [hanging.key, "other"]) client.write(message("Q", name.replace("?", `'${key}'`)));
  await expect.poll(() => client.bytesRead - before, { timeout: 10_000 }).toBe(2 * READY.length);
  heal();
});
