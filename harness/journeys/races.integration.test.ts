// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

/**
 * A service in which a payment checks a large balance, and a job adds points.
 * Unless LOCK is set, both read their row without a lock.
 */
const SERVER = `import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(\`create table if not exists wallets (id int primary key, balance int);
  create table if not exists members (id int primary key, points int);
  create table if not exists bills (id uuid primary key, state text, total int);
  create table if not exists keys (key text primary key);
  create table if not exists rewards (id serial primary key, points int);
  insert into wallets values (1, 10000) on conflict do nothing\`);
async function inTransaction(work) {
  const client = await pool.connect();
  const row = async (...query) => (await client.query(...query)).rows[0];
  const status = await row("begin").then(() => work(row)).catch(() => 500);
  return row(status === 200 ? "commit" : "rollback").then(() => status, () => 500).finally(() => client.release());
}
createServer(async (request, response) => {
  if (request.method === "GET") return response.end();
  let { amount, bill } = await json(request);
  const id = request.headers["webhook-id"];
  response.statusCode = await inTransaction(async (row) => {
    if (!(await row("insert into keys values ($1) on conflict do nothing returning key", [id]))) return 200;
    if (request.url === "/rewards") return row("insert into rewards (points) values ($1)", [amount]).then(() => 200);
    if (request.url === "/bills") return row("insert into bills values ($1, 'open', $2)", [id, amount]).then(() => 200);
    if (bill) amount = (await row("update bills set state = 'paid' where id = $1 and state = 'open' returning total", [bill]))?.total;
    if (!amount) return 409;
    if ((await row("select balance from wallets " + process.env.LOCK)).balance < amount) return 402;
    return row("update wallets set balance = balance - $1", [amount]).then(() => 200);
  });
  response.end(JSON.stringify({ id }));
}).listen(process.env.PORT, "127.0.0.1");
for (;; await new Promise((go) => setTimeout(go, 50)))
  await inTransaction(async (row) => {
    const job = await row("select * from rewards order by id limit 1 for update skip locked");
    if (!job) return 200;
    await row("insert into members values (1, 0) on conflict do nothing");
    const { points } = await row("select points from members " + process.env.LOCK);
    await row("update members set points = $1", [points + job.points]);
    return row("delete from rewards where id = $1", [job.id]).then(() => 200);
  });`;

const SMOKE = `const post = (path, body) =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: { "webhook-id": crypto.randomUUID() } })
    .then((one) => one.json());
await post("/payments", { amount: 5 });
await post("/rewards", { amount: 5 });
await post("/settlements", { bill: (await post("/bills", { amount: 50 })).id });`;

async function run(name: string, LOCK: string, replicas = 2, ...flags: string[]) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", LOCK };
  const start = { command: "exec node server.mjs", env, ready: "GET /", replicas, sandbox: true };
  const target = JSON.stringify({ name, start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", ...flags], {
    directory,
  });
  const report: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  return { code, output: stdout + stderr, directory, violations: report.invariants.flatMap((one) => one.violations) };
}

test("races fail for a distant limit, for two jobs, and for two objects", async () => {
  const { output, violations, directory } = await run("broken-races", " ");
  const causes = [
    /amount 10000.*balance is -10000/,
    /background write.*points is 10/,
    /settlements for (another )?object.*balance is -\d/,
  ];
  for (const words of causes) {
    const { id = "", advice } = violations.find(({ message }) => words.test(message)) ?? {};
    expect(advice?.id, `${words} in ${output}`).toBe("guard-the-write");
    if (words !== causes[0]) continue;
    const replay = await idemproof(["again", "out/report.json", id, "--times", "1"], { directory });
    expect(replay.code, replay.stdout + replay.stderr).toBe(1);
  }
}, 600_000);

test("with locks, these races pass", async () => {
  const { code, output } = await run("locked-races", "for update");
  expect(code, output).toBe(0);
}, 600_000);

test("in one process, each step of a held race has its request", async () => {
  const { output, violations } = await run("broken-process", " ", 1, "--route", "/payments");
  expect(
    violations.map(({ advice, route }) => [advice?.id, route?.identity?.name]),
    output,
  ).toEqual([
    ["guard-the-write", "a race with POST /settlements"],
    ["guard-the-write", "a race for the last place"],
  ]);
  expect(output).not.toContain("A or B");
}, 600_000);
