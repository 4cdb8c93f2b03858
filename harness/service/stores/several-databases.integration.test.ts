import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { during } from "../../dev/testing/fault-tests.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { expectedParts } from "../../operations/run/expected-parts.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { STORES } from "./list.ts";
import { PostgresSession } from "./postgres/session.ts";
import { ask } from "./redis/faults.ts";

const { signal } = new AbortController();

/** In the result, `proxied` is the URL that the replica got for the second server. */
async function environmentWithTwo(store: string) {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-several-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const env = { PORT: "${port}", A: `\${${store}.a}`, B: `\${${store}.b}` };
  const command = `printf %s "$B" > url; ${misbehaving("none")}`;
  const target = await readTarget(await writeTargetFolder(folder, { start: { env, command } }));
  const options = { stores: STORES, usesLinks: false, usesStoreProxy: true, logs: folder, secrets: [], signal };
  const environment = await Environment.open(target, { ...options, stage: "calm", onStep: () => undefined });
  onTestFinished(() => environment[Symbol.asyncDispose]());
  return { ...environment.target, file: target.file, proxied: await readFile(join(folder, "url"), "utf8") };
}

test("each Redis of a target evicts and restarts, as a dry run expects", { tags: "redis" }, async () => {
  const { databases, controls, file } = await environmentWithTwo("redis");
  const askBoth = (...commands: string[]) => Promise.all(Object.values(databases).map((url) => ask(url, commands)));
  const sizes = async () => (await askBoth("DBSIZE")).map((text) => Number.parseInt(text.slice(1), 10));
  await askBoth("SET kept 1", "SET expiring 1 EX 600");
  const alone = await during({ fault: "store-evicts", database: "redis.b" }, { controls }, () => undefined);
  expect([alone.place, await sizes()]).toEqual(["1 keys, only in redis.b", [2, 1]]);
  await controls.store?.evict?.();
  expect(await sizes()).toEqual([1, 1]);
  expect(await controls.store?.evict?.()).toEqual({ hasFired: false, impossible: expect.stringContaining("no key") });
  await controls.store?.restart();
  expect(await sizes()).toEqual([0, 0]);
  expect(expectedParts(file).controls.store).toHaveProperty("evict");
});

test("each PostgreSQL of a target crashes, and is ready after the recovery", async () => {
  const { databases, controls } = await environmentWithTwo("postgres");
  const countBoth = (sql: string) =>
    Promise.all(
      Object.values(databases).map(async (url) => {
        await using session = await PostgresSession.open(url);
        return (await session.query(sql)).rowCount;
      }),
    );
  expect(await countBoth("create unlogged table lost as select 1 as one")).toEqual([1, 1]);
  await during({ fault: "database-crash", database: "postgres.b" }, { controls }, () => undefined);
  await expect.poll(() => countBoth("select from lost"), { timeout: 30_000 }).toEqual([1, 0]);
  const recovered = await controls.database?.crash?.();
  await recovered?.();
  expect(await countBoth("select from lost")).toEqual([0, 0]);
});

test("statements to a second database are held, and that database says what blocks them", async () => {
  const {
    storeProxies: [proxy],
    proxied,
    lockWaits,
  } = await environmentWithTwo("postgres");
  if (proxy === undefined) throw new Error("the replica has no store proxy");
  proxy.stopLearning();
  await using waits = await lockWaits(signal);
  await using holder = await PostgresSession.open(proxied);
  await using waiter = await PostgresSession.open(proxied);
  await holder.query("select pg_advisory_lock(1)");
  proxy.close();
  const locked = waiter.query("select pg_advisory_lock(1)");
  await expect.poll(() => proxy.held[0]?.session.database, { timeout: 30_000 }).toBe("postgres.b");
  proxy.reopen();
  const [holding, waiting] = [...proxy.sessions].map(({ pid }) => pid);
  await expect.poll(() => waits.blockersOf(waiting ?? 0, "postgres.b"), { timeout: 30_000 }).toEqual([holding]);
  await holder.query("select pg_advisory_unlock(1)");
  await locked;
});
