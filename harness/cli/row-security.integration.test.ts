/** Runs a service whose idempotency keys are behind row policies. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

/** The role `app` may store a key, and can read it again only with `READS`. With `SWITCHES`, the service sets that role. */
const SERVER = `
const pool = new (require(${JSON.stringify(join(PROJECT, "node_modules", "pg"))}).Pool)({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
async function order(db, key, note) {
  await db.query("begin" + (process.env.SWITCHES ? "; set local role app" : ""));
  await db.query("select pg_advisory_xact_lock(hashtext($1))", [key]);
  let [found] = (await db.query("select id from receipts where key = $1", [key])).rows;
  if (!found) {
    [found] = (await db.query("insert into orders (note) values ($1) returning id", [note])).rows;
    await db.query("insert into receipts values ($1, $2)", [key, found.id]);
  }
  await db.query("commit");
  return found;
}
pool.query(\`create table orders (id serial primary key, note text); create table receipts (key text, id int);
  create role app; grant all on orders, orders_id_seq, receipts to app;
  alter table receipts enable row level security; create policy adds on receipts for insert with check (true);
  create policy reads on receipts for select using (\${Boolean(process.env.READS)})\`).then(() =>
  require("node:http").createServer(async (request, response) => {
    if (request.method === "GET") return response.end();
    const [db, { note }] = [await pool.connect(), await require("node:stream/consumers").json(request)];
    const found = await order(db, request.headers["idempotency-key"], note).catch(() => null);
    db.release(found === null);
    response.writeHead(found ? 201 : 500, { "content-type": "application/json" }).end(JSON.stringify(found));
  }).listen(process.env.PORT, "127.0.0.1"));`;
const ORDER = `curl -sf $IDEMPROOF_URL/orders -H "Idempotency-Key: order-$$-4f1c9a7e" --json '{"note":"tea"}'`;
const JOURNEY = { journeys: { smoke: { command: ORDER, routes: { "POST /orders": "once" } } } };
const OPERATION = {
  operations: { order: { request: { path: "/orders", body: { note: "${operation}" } } } },
  tables: { count: ["orders"] },
};
const LIMIT = { timeout: 180_000 };

async function project(name: string, part: object, variables = {}, files = {}) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", ...variables };
  const start = { command: "exec node server.cjs", env, ready: "GET /", replicas: 1, toxiproxy: false, sandbox: false };
  const target = JSON.stringify({ name, start, ...part });
  const directory = await temporaryFiles({ "server.cjs": SERVER, "target.yaml": target, ...files });
  const command = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await idemproof(args, { directory });
    return [code, stdout + stderr];
  };
  return {
    command,
    run: () => command("run", "target.yaml", "--quick", "--no-minimise", "--only", "retry-after-answer"),
  };
}

test.each([
  ["a journey", JOURNEY],
  ["an operation", OPERATION],
])("%s that bypasses a policy raises a question, and fails with the role of the answer", LIMIT, async (_, part) => {
  const { command, run } = await project("broken-receipts", part);
  expect(await run()).toEqual([3, expect.stringContaining("question: the row security of receipts did not apply")]);
  expect(await command("accept", "1", "app")).toEqual([0, expect.stringContaining("tables.role")]);
  expect(await run()).toEqual([1, expect.stringContaining("orders")]);
});

test.each([
  ["sets its role itself", { READS: "1", SWITCHES: "1" }, {}],
  ["has its role in .env", { READS: "1" }, { ".env": "DATABASE_URL=postgres://app@db.example/shop" }],
])("a correct service that %s passes without a question", LIMIT, async (_, variables, files) => {
  const { run } = await project("receipts", JOURNEY, variables, files);
  expect(await run()).toEqual([0, expect.stringContaining("PASS")]);
});
