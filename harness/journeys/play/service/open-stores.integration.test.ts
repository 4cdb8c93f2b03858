import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fileWithDependencies } from "../../../dev/testing/mocks.ts";
import { sqliteSession } from "../../../dev/testing/sqlite-session.ts";
import type { Target } from "../../../model/target/target.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { alreadyRunning, type RunningTarget } from "../../../service/running-target.ts";
import { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import { PostgresDialect } from "../../../service/stores/postgres/dialect.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { PostgresSession } from "../../../service/stores/postgres/session.ts";
import { openStores } from "./open-stores.ts";

async function storesOf(parts: Partial<RunningTarget>, env = {}) {
  const file = fileWithDependencies({}, env);
  const running = { ...alreadyRunning(file), ...parts };
  const all = await openStores({ running, target: { file } as Target, signal: new AbortController().signal });
  return {
    stores: all.stores,
    unrestored: () => all.unrestored,
    async checkpoint() {
      const saved = await Promise.all(all.stores.map(async (store) => ({ store, state: await store.read() })));
      const restore = () => Promise.all(saved.map(({ store, state }) => store.write(state)));
      const cloneTo = ({ stores }: { readonly stores: typeof all.stores }) =>
        Promise.all(saved.map(({ state }, at) => stores[at]?.write(state)));
      return { cloneTo, names: saved.flatMap(({ state }) => [...state.tables.keys()]), restore };
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all(all.stores.map((one) => one[Symbol.asyncDispose]()))),
  };
}

test("a database that appears later is restored, and its tables get names of their own", async () => {
  await using reaper = new Reaper();
  const scratch = await reaper.makeDirectory("idemproof-test-");
  await using one = sqliteSession(join(scratch, "one.db"));
  await one.run("create table orders as select 1 as n");
  await using stores = await storesOf({ names: { scratch } });
  const before = await stores.checkpoint();
  await using two = sqliteSession(join(scratch, "two"));
  await two.run("pragma journal_mode = wal; create table orders as select 2 as n");
  const after = await stores.checkpoint();
  const orders = async () =>
    (await Promise.all([one, two].map((file) => file.run("", "select n from orders")))).flat(3);
  expect(after.names.sort()).toEqual(["orders", "scratch/two.orders"]);
  await before.restore();
  expect(await orders()).toEqual([1]);
  await after.restore();
  expect(await orders()).toEqual([1, 2]);
});

test("the files and SQLite rows of another environment are restored in this one's own folder", async () => {
  await using reaper = new Reaper();
  const [theirs, own] = [await reaper.makeDirectory("idemproof-test-"), await reaper.makeDirectory("idemproof-test-")];
  await using first = sqliteSession(join(theirs, "app.db"));
  await using clone = sqliteSession(join(own, "app.db"));
  await first.run("create table orders as select 1 as n");
  await clone.run("create table orders as select 2 as n");
  await using firstStores = await storesOf({ names: { scratch: theirs } });
  await using ownStores = await storesOf({ names: { scratch: own } });
  writeFileSync(join(theirs, "order.txt"), "saved");
  const saved = await firstStores.checkpoint();
  writeFileSync(join(theirs, "order.txt"), "later");
  await saved.cloneTo(ownStores);
  expect([await clone.run("", "select n from orders")].flat(3)).toEqual([1]);
  expect([own, theirs].map((one) => readFileSync(join(one, "order.txt"), "utf8"))).toEqual(["saved", "later"]);
});

test("a file in the user's folder is named and left alone", async () => {
  await using reaper = new Reaper();
  const path = await reaper.makeDirectory("idemproof-test-");
  await using stores = await storesOf({
    folder: { path, logs: join(path, "report/logs"), readyMs: 0, startMs: 0, addresses: [] },
  });
  const { restore } = await stores.checkpoint();
  expect(stores.unrestored()).toEqual([]);
  for (const name of ["order-1.txt", "order-2.txt", "access.log"]) writeFileSync(join(path, name), "a");
  await stores.checkpoint();
  await restore();
  expect(stores.unrestored()).toEqual([expect.stringContaining("file:order-*.txt is not restored")]);
  expect(readFileSync(join(path, "order-1.txt"), "utf8")).toBe("a");
});

test("the stores beside those of the run are named", async () => {
  const env = { OWN: "redis://${redis.host}:${redis.port}", OTHER: "postgres://db.invalid/shop" };
  await using stores = await storesOf({ otherServers: ["MongoDB (MONGO_URL)"], unknownStores: ["search"] }, env);
  const names = stores.unrestored().map((sentence) => sentence.split(" is not restored")[0]);
  expect(names).toEqual(["MongoDB (MONGO_URL)", "the compose service search", "the store in start.env.OTHER"]);
});

test("a further database is restored on a server of the run, and only named on one of the user", async () => {
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"));
  await using main = await PostgresSession.open(url);
  await main.query("create database billing");
  await using proxy = new StoreProxy();
  const upstream = { host: "127.0.0.1", port: Number(new URL(url).port) };
  const port = await proxy.addListener({ name: "postgres", upstream, dialect: PostgresDialect });
  await using billing = await PostgresSession.open(`postgres://postgres@127.0.0.1:${port}/billing`);
  await billing.query("create table fees (n serial)");
  const afterRestore = async (ownServers: string[]) => {
    await using stores = await storesOf({ databases: { postgres: url }, storeProxies: [proxy], ownServers });
    const { restore } = await stores.checkpoint();
    await billing.query("insert into fees default values");
    await restore();
    return [(await billing.query("select from fees")).rowCount, ...stores.unrestored()];
  };
  expect(await afterRestore(["postgres"])).toEqual([0]);
  expect(await afterRestore([])).toEqual([1, expect.stringContaining("the database billing is not restored")]);
});
