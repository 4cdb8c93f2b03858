/** What a fault at a statement does to a real server, and to its client. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createConnection } from "mysql2/promise";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { during } from "../../dev/testing/fault-tests.ts";
import type { StatementFault } from "../../model/run/statement-fault.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { StatementFailpoints } from "../../service/statements/statement-failpoints.ts";
import { placesOf } from "../../service/statements/statement-places.ts";
import { proxiedRoute } from "../../service/statements/store-proxies.ts";
import { STORES } from "../../service/stores/list.ts";
import { ask } from "../../service/stores/redis/faults.ts";

type Request = (key: string) => Promise<unknown>;

/** Starts a store. The returned `url` connects to it through the store proxy. */
async function serverOf(name: string) {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-at-statement-"));
  const reaper = new Reaper();
  const store = STORES.find(({ id }) => id === name) ?? expect.fail();
  const { url: direct } = await store.start(reaper, folder, {
    secrets: [],
    signal: new AbortController().signal,
    stage: "calm",
    usesLinks: false,
    logs: folder,
    onStep: () => undefined,
  });
  const { proxy, names } = await proxiedRoute([{ name, store, url: direct }], {});
  onTestFinished(async () => {
    await proxy?.[Symbol.asyncDispose]();
    await reaper[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });
  const statements = new StatementFailpoints(proxy === null ? [] : [proxy]);
  const send = async (request: Request, key = randomUUID()): Promise<void> => {
    const end = statements.expect({ key, reference: key, endpoint: "pay" });
    await request(key).finally(end);
  };
  const watch = (request: Request, key = randomUUID()) =>
    statements.statementsOf({ key, reference: key, endpoint: "pay" }, () => send(request, key));
  return {
    direct,
    url: names[name] ?? "",
    /** Resolves to the faults that each statement can get. */
    async learn(request: Request): Promise<readonly string[]> {
      const places = placesOf({ first: await watch(request), second: await watch(request), idle: [] });
      statements.habits.set("pay", { tables: null, unrecognised: null, readsTables: false, places });
      return places.map(({ faults }) => faults.join(" "));
    },
    async inject(fault: StatementFault, statement: number, request: Request): Promise<string | undefined> {
      const controls = { atStatement: statements.atStatement };
      return (await during({ fault, statement }, { controls }, () => send(request))).place;
    },
  };
}

test("a deadlock of MySQL undoes the transaction, and later writes commit alone", { tags: "mysql" }, async () => {
  const { url, learn, inject } = await serverOf("mysql");
  const client = await createConnection(url);
  client.on("error", () => undefined);
  await client.query("create table notes (name text, step int)");
  const write = (key: string, step: number) => client.execute("insert into notes values (?, ?)", [key, step]);
  await learn(async (key) => {
    await client.beginTransaction();
    for (const step of [1, 2, 3]) await write(key, step);
    await client.rollback();
  });
  const place = await inject("deadlock", 2, async (key) => {
    await client.beginTransaction();
    await write(key, 1);
    await expect(write(key, 2)).rejects.toMatchObject({ code: "ER_LOCK_DEADLOCK", sqlState: "40001" });
    await write(key, 3);
    await client.rollback();
  });
  expect(place).toBe("`insert into notes` in mysql");
  expect((await client.query("select step from notes"))[0]).toEqual([{ step: 3 }]);
});

test("PostgreSQL aborts a transaction until its savepoint, and a commit that fails leaves nothing", async () => {
  const { url, learn, inject } = await serverOf("postgres");
  const client = new pg.Client(url).on("error", () => undefined);
  await client.connect();
  await client.query("create table notes (name text, step int)");
  const write = (key: string, step: number) => client.query("insert into notes values ($1, $2)", [key, step]);
  const begin = () => client.query("begin isolation level serializable");
  const request = async (key: string): Promise<void> => {
    await begin();
    for (const step of [1, 2]) await write(key, step);
    await client.query("commit");
  };
  expect((await learn(request)).at(-1)).toBe("write-refused serialization-failure");
  await client.query("truncate notes");
  await inject("deadlock", 2, async (key) => {
    await begin();
    await write(key, 1);
    await client.query("savepoint second");
    await expect(write(key, 2)).rejects.toMatchObject({ code: "40P01" });
    await expect(write(key, 3)).rejects.toMatchObject({ code: "25P02" });
    await client.query("rollback to savepoint second");
    await client.query("commit");
  });
  await inject("serialization-failure", 3, (key) => expect(request(key)).rejects.toMatchObject({ code: "40001" }));
  expect((await client.query("select step from notes")).rows).toEqual([{ step: 1 }]);
});

test("Redis executes a transaction whose replies are lost, also those before EXEC", { tags: "redis" }, async () => {
  const { direct, url, learn, inject } = await serverOf("redis");
  const commands = ["GET sum", "MULTI", "INCR sum", "EXEC"];
  expect(
    await learn(() =>
      ask(
        url,
        commands.map((one) => one.split(" ")),
      ),
    ),
  ).toEqual(["write-refused reply-lost"]);
  let replies = "";
  const place = await inject("reply-lost", 1, async () => {
    const socket = connect(Number(new URL(url).port), "127.0.0.1").on("data", (bytes) => {
      replies += bytes;
    });
    socket.write(commands.map((one) => `${one}\r\n`).join(""));
    await once(socket, "close");
  });
  expect([place, replies]).toEqual(["a transaction on `sum` in redis", ""]);
  expect(await ask(direct, ["GET sum"])).toMatch(/^\$1\r\n3\r\n/);
});
