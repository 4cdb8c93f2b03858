// @module-tag git
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { benchSchema } from "../../load/bench/report/bench-report.ts";

/** `/fees` and `/dues` have a key, and `/tips` ignores its key. */
const SERVER = `const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB }).on("error", () => {});
const add = (table) => pool.query("insert into " + table + " (amount) values (5)");
const once = async (table, key) => (!key || (await pool.query("insert into idempotency_keys values ($1) on conflict do nothing", [key])).rowCount) && add(table);
const routes = {
  "/health": async () => {},
  "/fees": async (key) => once("fees", key),
  "/dues": async (key) => once("dues", key),
  "/tips": async (key) => add("tips"),
};
const tables = ["fees", "dues", "tips"].map((name) => "create table if not exists " + name + " (id serial primary key, amount int);");
pool.query("select pg_advisory_xact_lock(1); create table if not exists idempotency_keys (key text primary key);" + tables.join("")).then(() =>
  require("node:http").createServer(async (request, response) => {
    await routes[request.url](request.headers["idempotency-key"]);
    response.writeHead(200, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const SMOKE = `for (const path of ["/fees", "/dues", "/tips"]) {
  const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body: "{}" });
}`;

const TARGET = `name: shop
start: { command: exec node server.cjs, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /health, replicas: 1 }
journeys: { smoke: { command: node smoke.mjs } }\n`;

test("a pull request whose key costs one more statement exits with 4", { timeout: 240_000 }, async () => {
  const files = { ".gitignore": "reports\n", "server.cjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": TARGET };
  const directory = await temporaryFiles(files);
  for (const words of ["init -b main", "add -A", "commit -m base"])
    execFileSync("git", `-c user.name=a -c user.email=a@example.com ${words}`.split(" "), {
      cwd: directory,
      stdio: "pipe",
    });
  const changed = SERVER.replace('once("fees", key)', '(key && (await pool.query("select 1")), $&)');
  writeFileSync(join(directory, "server.cjs"), changed.replace('add("tips")', 'once("tips", key)'));
  const words = "bench target.yaml --against main --rate 60 --duration 1s --json".split(" ");
  const { code, stdout, stderr } = await idemproof(words, { directory });
  const { thresholds, against } = benchSchema.parse(JSON.parse(stdout || expect.fail(stderr)));
  const ofStatements = thresholds.filter(({ text }) => text === "statements <= base");
  expect(ofStatements.map(({ result, reason }) => `${result} ${reason}`)).toEqual([
    "missed POST /fees: a new key costs 2, and 1 on the base",
    "met POST /dues: a new key costs 1, and 1 on the base",
  ]);
  expect(against?.notes).toEqual(["POST /tips had no key on the base, so its cost is only reported"]);
  expect(readFileSync(join(directory, "reports/latest/bench/bench.html"), "utf8")).toContain(
    "A key costs more than on main",
  );
  expect(code).toBe(4);
});
