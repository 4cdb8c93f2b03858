// @module-tag toxiproxy
// @module-tag redis
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

/**
 * A service whose routes each write different nondeterministic data.
 * If BUG is set, the idempotency key has no unique constraint, so duplicates race.
 */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
import { ask } from ${JSON.stringify(new URL("../service/stores/redis/faults.js", import.meta.url).href)};
const { BUG, PORT, REDIS_URL, START_MS = 0 } = process.env;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, idleTimeoutMillis: 700 }).on("error", () => {});
await pool.query(\`create table if not exists bookings (key text \${BUG ? "" : "primary key"}, amount int);
  create table if not exists changes (key text, process int); create table if not exists admins (name text primary key)\`);
await new Promise((go) => setTimeout(go, START_MS));
let isInstalled = (await pool.query("select from admins")).rowCount > 0;
let warmUntil = 0;
async function book(key, andThen = "select 1") {
  if (BUG && (await pool.query("select from bookings where key = $1", [key])).rowCount > 0) return;
  await pool.query(\`with b as (insert into bookings values ($1, 5) on conflict do nothing returning key) \${andThen}\`, [key]);
}
const ROUTES = {
  "/visits": (key) => book(key, "insert into changes select key, pg_backend_pid() from b"),
  "/rooms": async (key) => {
    await book(key);
    if (Date.now() < warmUntil) return;
    warmUntil = Date.now() + 1500;
    await ask(REDIS_URL, ["SET prices cheap EX 2"]);
  },
  "/confirm": (key, { "x-link": link }) => (Date.now() < Number(link) ? book(key) : Promise.reject(410)),
  "/install": async () => {
    if (isInstalled) throw 403;
    isInstalled = true;
    if ((await pool.query("insert into admins values ('root') on conflict do nothing")).rowCount === 0) throw 403;
  },
};
createServer(async ({ url, headers }, response) => {
  try {
    response.end(JSON.stringify((await (url === "/" ? 1 : ROUTES[url](url + headers["idempotency-key"], headers))) ?? {}));
  } catch (error) {
    response.writeHead(typeof error === "number" ? error : 500).end("{}");
  }
}).listen(PORT, "127.0.0.1");`;

/**
 * A smoke test with expiring links.
 * Those of the first recording expire before the baseline runs, and those of the second during the trials.
 */
const SMOKE = `import { appendFileSync, readFileSync } from "node:fs";
appendFileSync(process.env.RECORDINGS, "x");
const lifeMs = [2000, 5000][readFileSync(process.env.RECORDINGS).length - 1] ?? 3600000;
for (const path of process.argv.slice(2)) {
  const headers = path === "/install" ? {} : { "idempotency-key": crypto.randomUUID(), "x-link": Date.now() + lifeMs };
  if (!(await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers })).ok) process.exit(1);
}`;

async function run(paths: string, more: Record<string, string> = {}) {
  const RECORDINGS = join(await temporaryFiles({}), "recordings");
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", REDIS_URL: "${redis}", RECORDINGS, ...more };
  const directory = await temporaryFiles({
    "server.mjs": SERVER,
    "smoke.mjs": SMOKE,
    "target.yaml": JSON.stringify({
      name: more["BUG"] ? "broken-clinic" : "clinic",
      start: { command: "exec node server.mjs", env, ready: "GET /", sandbox: { allow: [RECORDINGS] } },
      journeys: { smoke: { command: `node smoke.mjs ${paths}` } },
    }),
  });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out"], { directory });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const results = Object.fromEntries(routes.map(({ route, result }) => [route, result]));
  return { ...ran, output: ran.stdout + ran.stderr, routes, results };
}

test("a process id, an expiring key, and a short link cost no route", async () => {
  const { output, results, routes } = await run("/visits /rooms /confirm");
  expect(results, output).toEqual({ "POST /visits": "pass", "POST /rooms": "pass", "POST /confirm": "pass" });
  expect(routes[0]?.notCompared).toEqual(["changes.process"]);
  expect(output).toMatch(/only some of several equal requests write these keys, which expire: \S*prices/);
  expect(output).not.toContain("only on the replica that was recorded");
}, 240_000);

test("that noise hides no race", async () => {
  const { output, results } = await run("/visits /rooms /confirm", { BUG: "1" });
  expect(results, output).toEqual({ "POST /visits": "fail", "POST /rooms": "fail", "POST /confirm": "fail" });
}, 240_000);

test("an installer with a slow restart gets few trials, after the races of the other routes", async () => {
  const { output, stderr, results } = await run("/install /visits", { START_MS: "4000" });
  expect(results, output).toEqual({ "POST /install": "pass", "POST /visits": "pass" });
  expect(output).toContain("POST /install needs a slow restart for its plays");
  expect(stderr).not.toContain("errors: POST /install");
  expect(stderr.indexOf("races on two objects: POST /visits")).toBeLessThan(stderr.indexOf("repeats: POST /install"));
}, 240_000);
