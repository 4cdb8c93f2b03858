import { mkdtemp, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { freePort } from "../../network/port.ts";
import { Reaper } from "../../process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { PostgresSession, statementLimit } from "./session.ts";

let folder = "";
let reaper: Reaper;
let url = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-session-"));
  reaper = new Reaper();
  ({ url } = await startPostgres(reaper, folder));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function sessionsNamed(name: string): Promise<number> {
  await using session = await PostgresSession.open(url);
  const { rowCount } = await session.query("select from pg_stat_activity where application_name = $1", [name]);
  return rowCount ?? 0;
}

test("a session has ended when its block is left, by an error too", async () => {
  const work = async (): Promise<void> => {
    await using session = await PostgresSession.open(url, { name: "failing" });
    expect(await sessionsNamed("failing")).toBe(1);
    await session.query("no such statement");
  };
  await expect(work()).rejects.toThrow('syntax error at or near "no"');
  await expect.poll(() => sessionsNamed("failing")).toBe(0);
});

test("a statement that takes longer than its limit is ended by the server", async () => {
  await using session = await PostgresSession.open(url, { statementMs: 100 });
  await session.query(`begin; ${statementLimit(100)}`);
  await expect(session.query("select pg_sleep(60)")).rejects.toThrow("canceling statement due to statement timeout");
});

test("a session ends although the server does not confirm it", async () => {
  // This relay forwards everything except the client's Terminate message, and keeps the connection open.
  const { port } = new URL(url);
  const server = createServer({ allowHalfOpen: true }, (client) => {
    const database = connect(Number(port), "127.0.0.1");
    client.on("data", (bytes) => bytes[0] !== 0x58 && database.write(bytes)).on("error", () => undefined);
    client.on("close", () => database.destroy());
    database.on("data", (bytes) => client.write(bytes)).on("error", () => undefined);
  });
  const silent = await freePort();
  await new Promise<void>((resolve) => server.listen(silent, "127.0.0.1", resolve));
  const session = await PostgresSession.open(url.replace(port, String(silent)));
  await session.query("select 1");
  await session[Symbol.asyncDispose]();
  server.close();
});

test("a server that cannot be reached is named, without the password of the URL", async () => {
  const port = await freePort();
  await expect(PostgresSession.open(`postgres://user:secret-word@127.0.0.1:${port}/db`)).rejects.toMatchObject({
    code: "not-ready",
    message: `could not connect to PostgreSQL at 127.0.0.1:${port} (connect ECONNREFUSED 127.0.0.1:${port})`,
  });
});

test("concurrent queries run in their order, also after an error, and the driver prints no warning", async () => {
  const warnings: Error[] = [];
  const note = (warning: Error): void => void warnings.push(warning);
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  await using session = await PostgresSession.open(url);
  const texts = ["create temp table t ()", "wrong", "select from t"];
  const results = await Promise.allSettled(texts.map((text) => session.query(text)));
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(warnings).toEqual([]);
});
