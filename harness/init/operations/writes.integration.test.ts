import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { parse } from "yaml";
import { idemproof, runProcess } from "../../dev/testing/command.ts";
import { shopServer } from "../../dev/testing/shop-server.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Summary } from "../summary.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE, shortRun } from "./run.ts";

vi.setConfig({ testTimeout: 240_000 });

/** This service stores keys in a table. Each request adds to `meters.used`, and a retry to /twice orders again. */
const SERVICE = `
const pool = new (require(${JSON.stringify(join(import.meta.dirname, "..", "..", "..", "..", "node_modules", "pg"))}).Pool)({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const server = require("node:http").createServer(async (request, response) => {
  if (request.method === "GET") return response.end();
  const { note } = await require("node:stream/consumers").json(request);
  const key = request.headers["idempotency-key"] ?? String(Math.random());
  const db = await pool.connect();
  const id = await execute(db, request.url, key, note).catch(() => null);
  db.release(id === null);
  response.writeHead(id === null ? 500 : 201).end(JSON.stringify({ id }));
});
async function execute(db, path, key, note) {
  await db.query("begin; update meters set used = used + 1");
  const order = async () => (await db.query("insert into orders (note) values ($1) returning id", [note])).rows[0];
  const [known] = (await db.query("select id from replies where key = $1", [key])).rows;
  const { id } = known ?? (await order());
  if (!known) await db.query("insert into replies values ($1, $2)", [key, id]);
  else if (path === "/twice") await order();
  await db.query("commit");
  return id;
}
pool.query(\`create table orders (id uuid primary key default gen_random_uuid(), note text); create table replies (key text, id uuid);
  create table meters (id int primary key, used int); insert into meters values (1, 0)\`)
  .then(() => server.listen(process.env.PORT, "127.0.0.1"));`;

function project(path: string): Promise<string> {
  const start = { command: `exec ${process.execPath} server.cjs`, replicas: 1, ready: "GET /" };
  const operations = { order: { request: { path, body: { note: "a" } } } };
  return temporaryFiles({ "server.cjs": SERVICE, "target.yaml": JSON.stringify({ start, operations }) });
}

test("with --yes, a retry that wrote is FOUND, and a write that may be a log stays an open question", async () => {
  const directory = await project("/twice");
  const { stdout, stderr } = await idemproof(["init", "target.yaml", "--yes", "--json"], { directory });
  const { findings } = JSON.parse(stdout || JSON.stringify(stderr)) as Summary;
  expect(findings, stderr).toContainEqual(expect.stringContaining("POST /twice: a retry took effect again"));

  const correct = await project("/orders");
  const printed = await idemproof(["init", "target.yaml", "--yes"], { directory: correct });
  const text = await readFile(join(correct, "target.yaml"), "utf8");
  for (const one of [printed.stdout, text]) {
    expect(one).toMatch(
      /FOUND a retry wrote to meters\.used[\s\S]*\? .*\n.*count: \[meters\.used\]\n.*ignore: \[meters/,
    );
    expect(one).not.toContain("took effect again");
  }
  expect([parse(text).tables, parse(text).effects]).toEqual([{ undecided: "inconclusive" }, undefined]);
});

test("on a terminal, the answer to a question is written to the file", {
  tags: "python",
}, async () => {
  const directory = await project("/orders");
  const command = [process.execPath, join(import.meta.dirname, "..", "..", "cli", "main.js"), "init", "target.yaml"];
  const { stdout } = await runProcess("python3", ["-c", TERMINAL, ...command], { directory });
  const text = await readFile(join(directory, "target.yaml"), "utf8");
  expect(parse(text).tables, stdout).toEqual({ undecided: "inconclusive", ignore: ["meters.used"] });
  expect(text).toContain("FOUND a retry wrote to meters.used");
});

/** Runs a command on a terminal, and answers its questions. */
const TERMINAL = `
import os, pty, sys
def answer(terminal):
    text = os.read(terminal, 65536)
    if text.endswith(b"] "):
        os.write(terminal, b"y\\n" if b"Continue?" in text else b"ignore\\n" if b"Count or" in text else b"\\n")
    return text
pty.spawn(sys.argv[1:], answer)`;

test("the short run counts its requests, needs fewer than are announced, and stops at its limit", async () => {
  await using shop = await shopServer();
  const operations = { order: { request: { method: "POST", path: "/orders", body: { a: 1 } }, success: [201] } };
  const text = JSON.stringify({ name: "shop", urls: [shop.url], operations, contract: "neutral" });
  const whole = await shortRun(text, { directory: ".", requestsMax: RUN_REQUESTS + RUN_REQUESTS_SPARE });
  expect(whole).toEqual({
    requests: shop.received.length,
    judgement: expect.objectContaining({ history: expect.any(Object) }),
  });
  const stopped = await shortRun(text, { directory: ".", requestsMax: RUN_REQUESTS_SPARE + 3 });
  expect(String(stopped.judgement)).toContain("more requests");
  expect(shop.received.length - whole.requests).toBeLessThan(15);
});
