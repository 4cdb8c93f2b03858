/**
 * Generates a sample project with an in-process test suite. Concurrent requests can redeem one voucher twice, unless
 * the environment variable `GUARD` is set.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Report } from "../../report/report.ts";
import { idemproof } from "./command.ts";
import { temporaryFiles } from "./temporary-files.ts";

const APP = `import { createHmac, randomUUID } from "node:crypto";
import fastify from ${JSON.stringify(import.meta.resolve("fastify"))};
export const signature = (body, secret, time) => "t=" + time + ",v1=" + createHmac("sha256", secret).update(time + "." + JSON.stringify(body)).digest("hex");
export function build(store, secret = process.env.WEBHOOK_SECRET, toleranceSeconds = 300) {
  const app = fastify();
  app.get("/", async () => "ok");
  app.post("/signup", async ({ body }, reply) => {
    const token = randomUUID();
    return (await store.add("users", token, body.email)) ? { token } : reply.code(409).send({});
  });
  app.post("/vouchers", async ({ headers, body }, reply) => {
    const id = randomUUID();
    if (!(await store.has("users", headers.authorization?.slice(7)))) return reply.code(401).send({});
    return (await store.add("vouchers", id, body.code)) ? { id } : reply.code(409).send({});
  });
  app.post("/vouchers/:id/redeem", async ({ params: { id } }, reply) =>
    (await store.has("vouchers", id)) && (await store.redeem(id)) ? {} : reply.code(409).send({}));
  const procedures = {
    deposit: (key) => store.add("ledger", key, key),
    withdraw: () => store.add("ledger", randomUUID(), randomUUID()),
  };
  app.post("/rpc/:name", ({ params, headers }) => procedures[params.name](headers["idempotency-key"]).then(() => ({})));
  app.post("/graphql", ({ body, headers }) => procedures[/{ (\\w+)/.exec(body.query)[1]](headers["idempotency-key"]).then(() => ({})));
  app.post("/webhook", async ({ headers: { "stripe-signature": sent }, body }, reply) => {
    const time = /\\d+/.exec(sent)[0];
    if (sent !== signature(body, secret, time) || Date.now() / 1000 - time > toleranceSeconds) return reply.code(400).send({});
    return procedures.withdraw().then(() => ({}));
  });
  return app;
}`;

const STORES = `import pg from ${JSON.stringify(import.meta.resolve("pg"))};
export async function inPostgres(config = { connectionString: process.env.DATABASE_URL }, schema = "public") {
  const pool = new pg.Pool({ ...config, options: "-c search_path=" + schema, allowExitOnIdle: true }).on("error", () => {});
  const tables = ["users", "vouchers", "ledger"].map((name) => "create table if not exists " + name + " (id text primary key, name text unique, amount int default 5)");
  await pool.query(["select pg_advisory_xact_lock(1)", "create schema if not exists " + schema, ...tables, process.env.SETUP].join(";"));
  const run = async (sql, ...values) => (await pool.query(sql, values)).rowCount > 0;
  return {
    run,
    add: (table, id, name) => run("insert into " + table + " values ($1, $2) on conflict do nothing", id, name),
    has: (table, id) => run("select from " + table + " where id = $1", id),
    redeem: (id) => run("with used as (delete from vouchers where id = $1 returning 1) insert into ledger select gen_random_uuid() " + (process.env.GUARD ?? ""), id),
  };
}
export function inMemory() {
  const ids = new Set();
  return { add: async (_, id) => ids.add(id), has: async (_, id) => ids.has(id), redeem: async (id) => ids.delete(id) };
}`;

const SERVER = `import { build } from "./app.mjs";
import { inPostgres } from "./stores.mjs";
await build(await inPostgres()).listen({ port: Number(process.env.PORT), host: "127.0.0.1" });`;

const TEST_HEAD = `import { build, signature } from "../app.mjs";
import { inMemory, inPostgres } from "../stores.mjs";
const post = async (app, url, payload, headers) => (await app.inject({ method: "POST", url, payload, headers })).json();
const keyed = () => ({ "idempotency-key": crypto.randomUUID() });
async function newVoucher(app) {
  const { token } = await post(app, "/signup", { email: "ann@example.com" });
  return (await post(app, "/vouchers", { code: "V-1001" }, { authorization: "Bearer " + token })).id;
}
const redeemOne = async (app) => post(app, "/vouchers/" + (await newVoucher(app)) + "/redeem");
`;

export const GUARDED = { GUARD: "from used" };

/** `test` is the source of the test suite. It may use the functions in `TEST_HEAD`. */
export function voucherFiles(test: string): Record<string, string> {
  const scripts = { start: "node server.mjs", test: "node tests/api.mjs" };
  return {
    "package.json": JSON.stringify({ scripts, dependencies: { fastify: "*", pg: "*" } }),
    "node_modules/.keep": "",
    "app.mjs": APP,
    "stores.mjs": STORES,
    "server.mjs": SERVER,
    "tests/api.mjs": TEST_HEAD + test,
  };
}

export function voucherProject(test: string, variables: object = {}): Promise<string> {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", WEBHOOK_SECRET: "whsec_of-the-service", ...variables };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const target = { name: "vouchers", start, journeys: { tests: { suite: "node tests/api.mjs", environments: 1 } } };
  return temporaryFiles({ ...voucherFiles(test), "target.yaml": JSON.stringify(target) });
}

/**
 * Runs Idemproof with only the scenarios for retries and concurrent duplicates. The returned `routes` has the result of
 * each route that the test suite calls.
 */
export async function runVouchers(directory: string, ...flags: readonly string[]) {
  const only = "retry-after-answer,duplicates-against-slow-handler";
  const args = ["run", "target.yaml", "--quick", "--only", only, "--report-dir", "out", ...flags];
  const { code, stdout, stderr } = await idemproof(args, { directory, env: { IDEMPROOF_SUITE_KEY: "of-this-test" } });
  const report: Partial<Report> = JSON.parse(
    await readFile(join(directory, "out", "report.json"), "utf8").catch(() => "{}"),
  );
  const reached = (report.routes ?? []).filter(({ isUnreached }) => !isUnreached);
  return {
    code,
    output: stdout + stderr,
    routes: Object.fromEntries(reached.map(({ route, result }) => [route, result])),
  };
}
