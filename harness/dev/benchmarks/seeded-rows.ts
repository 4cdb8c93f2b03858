/**
 * Compares the trials of one route with and without 200,000 seeded rows in the table that it writes:
 * `node dist/harness/dev/benchmarks/seeded-rows.js [postgres] [mysql] [sqlite]`. The goal is at most twice the time.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { MAIN } from "../testing/command.ts";

const ROWS = 200_000;
const ROUNDS = 3;
const driver = (name: string): string => JSON.stringify(import.meta.resolve(name));

/** Each `code` defines `connect`. The connection's `run` resolves to the number of rows that a statement wrote. */
const STORES: Readonly<Record<string, { readonly url: string; readonly code: string }>> = {
  postgres: {
    url: "${postgres}",
    code: `import pg from ${driver("pg")};
      const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
      async function connect() {
        const db = await pool.connect();
        if (db.listenerCount("error") === 0) db.on("error", () => {});
        return { run: async (sql) => (await db.query(sql)).rowCount, end: (isBroken) => db.release(isBroken) };
      }`,
  },
  mysql: {
    url: "${mysql}",
    code: `import mysql from ${driver("mysql2/promise")};
      const pool = mysql.createPool(process.env.DATABASE_URL);
      async function connect() {
        const db = await pool.getConnection();
        const run = async (sql) => (await db.query(sql.replace(/insert(.*) on conflict do nothing/, "insert ignore$1")))[0].affectedRows;
        return { run, end: (isBroken) => (isBroken ? db.destroy() : db.release()) };
      }`,
  },
  sqlite: {
    url: "${scratch}/shop.db",
    code: `import Database from ${driver("libsql")};
      const db = new Database(process.env.DATABASE_URL);
      db.exec("pragma busy_timeout = 5000; pragma journal_mode = wal; pragma synchronous = off");
      async function connect() {
        const run = async (sql) => {
          db.exec(sql === "begin" ? "begin immediate" : sql);
          return db.prepare("select changes() as count").get().count;
        };
        return { run, end: () => db.inTransaction && db.exec("rollback") };
      }`,
  },
};

const SERVER = `import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
if (process.argv[2] !== undefined) {
  const { run } = await connect();
  await run("create table customers (id int primary key, name text, mail text, balance int, joined text)");
  await run("create table orders (name varchar(40) primary key, receipt text)");
  const rowOf = (id) => \`(\${id}, '\${randomUUID()}', '\${id}@shop.example', 0, '\${new Date().toISOString()}')\`;
  for (let from = 0, count = Number(process.argv[2]); from < count; from += 5000)
    await run(\`insert into customers values \${Array.from({ length: Math.min(count, 5000) }, (_, n) => rowOf(from + n))}\`);
  process.exit();
}
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  const { run, end } = await connect();
  try {
    await run("begin");
    if (await run(\`insert into orders values ('\${headers["idempotency-key"]}', '\${randomUUID()}') on conflict do nothing\`))
      await run("update customers set balance = balance + 900 where id = 0");
    await run("commit");
  } catch {
    response.statusCode = 500;
  }
  end(response.statusCode === 500);
  response.end();
}).listen(process.env.PORT, "127.0.0.1");`;

const TEST = `await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`;

const directory = await mkdtemp(join(tmpdir(), "idemproof-seeded-rows-"));
try {
  await writeFile(join(directory, "test.mjs"), TEST);
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : ["postgres"]) {
    const { url, code } = STORES[name] ?? assert.fail(`found ${name}, expected one of ${Object.keys(STORES)}`);
    await writeFile(join(directory, "server.mjs"), `${code}\n${SERVER}`);
    let [bare, seeded] = [Infinity, Infinity];
    for (let round = 0; round < ROUNDS; round += 1)
      [bare, seeded] = [Math.min(bare, await trialsMs(url, 1)), Math.min(seeded, await trialsMs(url, ROWS))];
    const times = `${(seeded / 1000).toFixed(1)} s, and ${(bare / 1000).toFixed(1)} s with one row`;
    process.stdout.write(`${name}, trials with ${ROWS} rows: ${times}, ${(seeded / bare).toFixed(1)} times as long\n`);
  }
} finally {
  await rm(directory, { recursive: true, force: true });
}

/** Runs Idemproof, and returns the time from the first trial to the start of judging. */
async function trialsMs(url: string, rows: number): Promise<number> {
  const env = { PORT: "${port}", DATABASE_URL: url };
  const start = {
    migrate: `node server.mjs ${rows}`,
    command: "exec node server.mjs",
    env,
    ready: "GET /",
    sandbox: true,
  };
  const target = { name: "seeded", start, journeys: { smoke: { command: "node test.mjs" } } };
  await writeFile(join(directory, "target.yaml"), JSON.stringify(target));
  const args = [MAIN, "run", "target.yaml", "--quick", "--seed", "7", "--verbose"];
  const child = spawn(process.execPath, args, { cwd: directory, stdio: ["ignore", "ignore", "pipe"] });
  const lines: { readonly text: string; readonly atMs: number }[] = [];
  createInterface(child.stderr).on("line", (text) => lines.push({ text, atMs: performance.now() }));
  const [code] = await once(child, "close");
  const ms =
    (lines.find(({ text }) => text.includes("judging"))?.atMs ?? Number.NaN) -
    (lines.find(({ text }) => text.includes("repeats"))?.atMs ?? Number.NaN);
  assert.ok(code === 0 && ms > 0, `exit code ${code}\n${lines.map(({ text }) => text).join("\n")}`);
  return ms;
}
