/** Times quick runs of generated journeys, one after another: `npm run bench:journeys`. */
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Report } from "../../report/report.ts";
import { idemproof } from "../testing/command.ts";

/** Each route has a key and a table of its own. All change one balance, so each can race with each other. */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const tables = Array.from({ length: 100 }, (_, n) => \`create table if not exists t\${n} (key text primary key, amount int);\`);
await pool.query(\`select pg_advisory_xact_lock(1); \${tables.join("")}
  create table if not exists accounts (id int primary key, balance int); insert into accounts values (1, 0) on conflict do nothing\`);
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  const db = await pool.connect();
  try {
    await db.query("begin");
    const claim = await db.query(\`insert into t\${url.length} values ($1, 5) on conflict do nothing\`, [headers["idempotency-key"]]);
    if (claim.rowCount > 0) await db.query("update accounts set balance = balance + 5");
    await db.query("commit");
  } catch {
    await db.query("rollback");
    response.statusCode = 500;
  }
  db.release();
  response.end();
}).listen(process.env.PORT, "127.0.0.1");`;

const TEST = `const [routes, calls] = process.argv.slice(2).map(Number);
for (let n = 0; n < routes * calls; n += 1) {
  const headers = { "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + "/" + "x".repeat(1 + (n % routes)), { method: "POST", headers });
}`;

const CASES = [
  { title: "3 routes", routes: 3, calls: 1, flags: [] },
  { title: "30 routes", routes: 30, calls: 1, flags: [] },
  { title: "one of 30 routes", routes: 30, calls: 1, flags: ["--route", "x".repeat(30)] },
  { title: "one route, called 200 times", routes: 1, calls: 200, flags: [] },
];

const directory = await mkdtemp(join(tmpdir(), "idemproof-journeys-"));
try {
  await writeFile(join(directory, "server.mjs"), SERVER);
  await writeFile(join(directory, "test.mjs"), TEST);
  let firstMs: number | undefined;
  for (const { title, routes, calls, flags } of CASES) {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
    const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
    const journeys = { smoke: { command: `node test.mjs ${routes} ${calls}` } };
    await writeFile(join(directory, "target.yaml"), JSON.stringify({ name: "generated", start, journeys }));
    const from = performance.now();
    const ran = await idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
    const ms = performance.now() - from;
    assert.equal(ran.code, 0, ran.stdout + ran.stderr);
    firstMs ??= ms;
    const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
    const tested = `${report.watched?.groups?.length} tested, ${report.attempts} requests`;
    process.stdout.write(
      `${title}: ${(ms / 1000).toFixed(1)} s, ${(ms / firstMs).toFixed(1)} times the first (${tested})\n`,
    );
  }
} finally {
  await rm(directory, { recursive: true, force: true });
}
