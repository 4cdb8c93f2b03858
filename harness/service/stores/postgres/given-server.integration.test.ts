/** Tests what the environment can do with a server given by URL: over sockets, with TLS, and beside other sessions. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { Reaper } from "../../process/reaper.ts";
import { databaseControls } from "./database-faults.ts";
import { startPostgres } from "./postgres.ts";
import { PostgresSession } from "./session.ts";

let folder = "";
let logs = "";
let reaper: Reaper;
/** The URL of a running server, for a user who may create databases and nothing else. */
let server = "";
let ofSuperuser = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-given-"));
  reaper = new Reaper();
  const { url } = await startPostgres(reaper, folder);
  await using admin = await PostgresSession.open(url);
  await admin.query("create role owner login createdb");
  ofSuperuser = url.replace(/idemproof$/, "");
  server = ofSuperuser.replace("postgres@", "owner@");
});
beforeEach(async () => {
  logs = await mkdtemp(join(folder, "logs-"));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

function onServer(url: string, of: Reaper): ReturnType<typeof startPostgres> {
  const signal = new AbortController().signal;
  return startPostgres(of, logs, { secrets: [], signal, database: { kind: "url", url } });
}

/** A superuser's session in the run's own database. */
function monitoring(url: string): Promise<PostgresSession> {
  return PostgresSession.open(url.replace("owner@", "postgres@"), { name: "monitoring" });
}

test("a fault ends the service's sessions and leaves a superuser's monitoring alone", async () => {
  await using one = new Reaper();
  const { url } = await onServer(server, one);
  await using watching = await monitoring(url);
  const ofTarget = await PostgresSession.open(url);
  await databaseControls({ url, mayBeKilled: false }).endSessions();
  await expect(ofTarget.query("select 1")).rejects.toThrow();
  expect((await watching.query("select 1")).rowCount).toBe(1);
});

test("the run's database is dropped as soon as a superuser's session has left it", async () => {
  const one = new Reaper();
  const { url } = await onServer(server, one);
  const watching = await monitoring(url);
  const ending = one[Symbol.asyncDispose]();
  await sleep(1_000);
  await watching[Symbol.asyncDispose]();
  await ending;
  await expect(readFile(join(logs, "left-behind.log"), "utf8")).rejects.toThrow("ENOENT");
  await expect(PostgresSession.open(url)).rejects.toThrow("does not exist");
});

test("a superuser's session that stays is named beside the database that it keeps", async () => {
  const one = new Reaper();
  const { url } = await onServer(server, one);
  await using watching = await monitoring(url);
  await one[Symbol.asyncDispose]();
  expect(await readFile(join(logs, "left-behind.log"), "utf8")).toContain(
    "a session of postgres (monitoring) is still connected",
  );
  await watching[Symbol.asyncDispose]();
  await using admin = await PostgresSession.open(`${ofSuperuser}postgres`);
  await admin.query(`drop database ${new URL(url).pathname.slice(1)}`);
});

test("a server without a database called postgres is used anyway", async () => {
  await using admin = await PostgresSession.open(`${ofSuperuser}template1`);
  await admin.query("alter database postgres rename to other");
  try {
    await using one = new Reaper();
    const { url } = await onServer(server, one);
    await using session = await PostgresSession.open(url);
    expect((await session.query("select 1")).rowCount).toBe(1);
  } finally {
    await admin.query("alter database other rename to postgres");
  }
});

test("a server without a free connection is a loss of the environment, which names the limit", async () => {
  await using admin = await PostgresSession.open(ofSuperuser);
  await admin.query("create role limited login createdb connection limit 8");
  await using one = new Reaper();
  const { url, ended } = await onServer(server.replace("owner@", "limited@"), one);
  await sleep(300);
  expect(ended()).toBeNull();
  const pool: PostgresSession[] = [];
  const grow = async (): Promise<string | null> => {
    await PostgresSession.open(url).then(
      (session) => pool.push(session),
      () => undefined,
    );
    return ended();
  };
  await expect.poll(grow, { timeout: 30_000 }).toMatch("no connection left (the role has connection limit 8)");
  await Promise.all(pool.map((session) => session.end()));
});

test("locked tables are freed although no further connection is available", async () => {
  await using one = new Reaper();
  const { url } = await onServer(server, one);
  const free = await databaseControls({ url, mayBeKilled: false }).lockTables();
  await using admin = await PostgresSession.open(ofSuperuser);
  await admin.query(`alter database ${new URL(url).pathname.slice(1)} connection limit 1`);
  expect(await free()).toEqual({ hasFired: false });
});
