// @module-tag toxiproxy
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, MAIN } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const RUN = ["run", "target.yaml", "--quick", "--report-dir", "out"];

/** A service that mails a reminder after 8 seconds, hides payment errors, and always adds an event to an archived order. */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(\`create table if not exists reminders (id serial primary key, due timestamptz);
  create table if not exists payments (id serial primary key, amount int);
  create table if not exists orders (id int primary key); create table if not exists events (id serial primary key)\`);
const WRITES = {
  "/reminders": "insert into reminders (due) values (now() + interval '8 seconds')",
  "/payments": "insert into payments (amount) values (5)",
  "/archive": "with e as (insert into events default values) insert into orders values (1) on conflict do nothing",
};
createServer(async ({ url }, response) => {
  await pool.query(WRITES[url] ?? "").catch(() => (response.statusCode = url === "/payments" ? 200 : 500));
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");
for (;; await new Promise((go) => setTimeout(go, 100)))
  if ((await pool.query("delete from reminders where due < now()")).rowCount) await fetch(process.env.MAIL, { method: "POST" });`;

function project(paths: readonly string[], more = {}) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", MAIL: "${dependency.mail}/mails" };
  return temporaryFiles({
    "server.mjs": SERVER,
    "smoke.mjs": paths
      .map((path) => `await fetch(process.env.IDEMPROOF_URL + "${path}", { method: "POST" });`)
      .join(""),
    "target.yaml": JSON.stringify({
      name: "broken-payments",
      start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1, sandbox: true },
      dependencies: { mail: { respond: { "POST /mails": { body: {} } } } },
      journeys: { smoke: { command: "node smoke.mjs" } },
      ...more,
    }),
  });
}

async function routesIn(directory: string) {
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  return Object.fromEntries(routes.map(({ route, reason }) => [route, reason]));
}

test("the delayed job of an earlier request is not blamed on a trial", async () => {
  const directory = await project(["/reminders", "/payments", "/archive"], { work: { comesBackMs: 9_000 } });
  const { stdout, stderr } = await idemproof([...RUN, "--route", "/payments", "--route", "/archive"], { directory });
  expect(stdout, stderr).toContain("FAIL");
  expect(await routesIn(directory), stdout).toEqual({
    "POST /payments":
      "the user got a success, but the payment was not stored after a database error (0 new rows in payments, not 1, amount 5)",
    "POST /archive": "but it adds a row to events",
  });
});

test("an interrupted journey keeps its failures", async () => {
  const directory = await project(["/payments", "/archive"]);
  const child = spawn(process.execPath, [MAIN, ...RUN], { cwd: directory, stdio: ["ignore", "ignore", "pipe"] });
  child.stderr.on("data", (text) => String(text).includes("failed: POST /payments") && child.kill("SIGINT"));
  await once(child, "close");
  await idemproof(["check", "out/history.ndjson", "--report-dir", "out"], { directory });
  expect((await routesIn(directory))["POST /payments"]).toContain("the payment was not stored");
});
