// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

/** A correct service. Its job becomes due several polls after the request. */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists bans (id int primary key, status text, due_at timestamptz);
  create table if not exists users (id int primary key, role text);
  insert into users values (1, 'member') on conflict do nothing\`);
const due = "select id from bans where status = 'delayed' and due_at <= now()";
const ban = \`with b as (update bans set status = 'open' where id = $1 and status = 'delayed' returning id)
  update users set role = 'banned' from b where users.id = b.id\`;
const poll = async () => { for (const { id } of (await pool.query(due)).rows) await pool.query(ban, [id]); };
setInterval(() => poll().catch(() => {}), 200);
const add = "insert into bans values (1, 'delayed', now() + interval '1.2 seconds') on conflict do nothing";
createServer((request, response) =>
  pool.query(request.method === "POST" ? add : "select role from users").then(
    ({ rows }) => response.end(JSON.stringify(rows[0] ?? {})),
    () => response.writeHead(500).end(),
  ),
).listen(process.env.PORT, "127.0.0.1");`;

/** The test waits without polling, so that the job's write cannot overlap a later request. */
const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/bans", { method: "POST" });
await new Promise((resolve) => setTimeout(resolve, 3000));
await fetch(process.env.IDEMPROOF_URL);`;

test("a fault reaches a job that becomes due a moment after its request", async () => {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const target = JSON.stringify({ name: "bans", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const { stdout } = await idemproof(
    ["run", "target.yaml", "--quick", "--route", "POST /bans", "--only", "each-write-refused", "--json"],
    { directory },
  );
  const { routes = [] }: Report = JSON.parse(stdout);
  expect(stdout).not.toContain("not reached");
  const trials = routes.flatMap(({ cells = [] }) => cells.flatMap(({ trials = [] }) => trials));
  expect(trials.find(({ name }) => name.includes("a refused background write"))?.result).toBe("right");
});
