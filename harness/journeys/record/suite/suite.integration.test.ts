// @module-tag linux
import { once } from "node:events";
import { appendFile, readdir, readFile, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const PASSWORD = "correct-horse-battery-9";

/** Without LOCK, two uses of a coupon both see that it is open. */
const APP = `import { createHmac } from "node:crypto";
import fastify from ${JSON.stringify(import.meta.resolve("fastify"))};
export { default as pg } from ${JSON.stringify(import.meta.resolve("pg"))};
export const SCHEMA = "create table if not exists coupons (code text primary key, used boolean, note text); create table if not exists credits (id serial primary key, amount int)";
export const signed = (text, key) => text + "." + createHmac("sha256", key).update(text).digest("base64url");
export function build({ inTransaction, key, hasRefunds }) {
  const app = fastify();
  app.get("/", async () => "ok");
  app.post("/coupons/:code/use", async ({ params, headers: { authorization = "" } }, reply) => {
    if (authorization !== "Bearer " + signed(authorization.slice(7).replace(/\\.[^.]*$/, ""), key)) return reply.code(401).send({});
    return reply.code(await inTransaction(async (db) => {
      const { rows } = await db.query("select used from coupons where code = $1 " + process.env.LOCK, [params.code]);
      if (rows[0]?.used !== false) return 409;
      await db.query("update coupons set used = true where code = $1", [params.code]);
      return db.query("insert into credits (amount) values (5)").then(() => 201);
    })).send({});
  });
  app.post("/refunds", async (_, reply) =>
    hasRefunds ? inTransaction((db) => db.query("insert into credits (amount) values (-5)").then(() => ({}))) : reply.code(403).send({}));
  app.post("/mails", async () => {
    if (!hasRefunds) await fetch(process.env.MAIL_URL + "/send", { method: "POST" });
    return inTransaction((db) => db.query("insert into credits (amount) values (0)").then(() => ({})));
  });
  app.delete("/credits", async () => ({}));
  return app;
}`;

const GIFTS = `app.post("/gifts", () => inTransaction((db) => db.query("insert into coupons values ('gift') on conflict do nothing").then(() => ({}))));`;

const SERVER = `import { build, pg, SCHEMA } from "./app.mjs";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(SCHEMA);
async function inTransaction(work) {
  const db = (await pool.connect()).on("error", () => {});
  try {
    const result = await db.query("begin").then(() => work(db));
    return await db.query("commit").then(() => result);
  } finally {
    db.release(true);
  }
}
await build({ inTransaction, key: process.env.JWT_SECRET }).listen({ port: Number(process.env.PORT), host: "127.0.0.1" });`;

/** It has its own key and database, drops the tables of the service, and commits nothing. */
const suiteOf = (end = "") => `import { connect } from "node:net";
import { build, pg, SCHEMA, signed } from "../app.mjs";
const [main, db] = ["", "_test"].map((end) => new pg.Client(process.env.TEST_DATABASE_URL + end));
await Promise.all([main.connect(), db.connect()]);
await main.query("drop schema public cascade");
await db.query("begin");
await db.query("insert into coupons values ('spring', false, $1)", ['a "b", (c) \\\\']);
const app = build({ inTransaction: (work) => work(db), key: "only-in-tests", hasRefunds: true });
const token = signed([{ alg: "HS256" }, { sub: "ann" }].map((one) => Buffer.from(JSON.stringify(one)).toString("base64url")).join("."), "only-in-tests");
const used = await app.inject({ method: "POST", url: "/coupons/spring/use", headers: { authorization: "Bearer " + token }, payload: { password: "${PASSWORD}" } });
await fetch(await app.listen({ port: 0, host: "127.0.0.1" }) + "/refunds", { method: "POST" });
await app.inject({ method: "POST", url: "/mails" });
${end}
process.exit(used.statusCode === 201 ? 0 : 1);`;

function project(LOCK: string, suite = suiteOf(), journeys: object = { tests: { suite: "node tests/api.mjs" } }) {
  const env = {
    PORT: "${port}",
    DATABASE_URL: "${postgres}",
    JWT_SECRET: "key-of-the-service",
    MAIL_URL: "${dependency.mail}",
    LOCK,
  };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const target = JSON.stringify({
    name: "coupons",
    start,
    dependencies: { mail: { respond: { "POST /other": {} } } },
    journeys,
  });
  return temporaryFiles({ "app.mjs": APP, "server.mjs": SERVER, "tests/api.mjs": suite, "target.yaml": target });
}

async function run(directory: string, ...flags: string[]) {
  const args = [
    "run",
    "target.yaml",
    "--quick",
    "--only",
    "duplicates-against-slow-handler",
    "--report-dir",
    "out",
    ...flags,
  ];
  const { code, stdout, stderr } = await idemproof(args, { directory, env: { IDEMPROOF_SUITE_KEY: "of-this-test" } });
  const report: Partial<Report> = JSON.parse(
    await readFile(join(directory, "out", "report.json"), "utf8").catch(() => "{}"),
  );
  const routes = Object.fromEntries(
    (report.routes ?? []).map(({ route, result, reason }) => [route, { result, reason }]),
  );
  return { code, output: stdout + stderr, routes, hasRunSuite: stderr.includes("no saved requests fit") };
}

test("a race fails on the rows of a test, and the suite reaches nothing of the user's", async () => {
  const connections: unknown[] = [];
  const server = createServer((socket) => connections.push(socket.destroy())).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const calls = `await new Promise((end) => connect(${(server.address() as AddressInfo).port}, "127.0.0.1").on("error", end).on("connect", end));
    (await import("node:fs")).writeFileSync("written-by-a-test", "");`;
  const directory = await project(" ", suiteOf(calls));
  const { code, output, routes } = await run(directory);
  expect([code, routes["POST /coupons/:id/use"]?.result], output).toEqual([1, "fail"]);
  expect(connections).toHaveLength(0);
  expect(await readdir(directory)).not.toContain("written-by-a-test");
});

test("its repaired twin passes, once the snapshot lists the routes that do not replay", async () => {
  const directory = await project("for update");
  const first = await run(directory);
  expect([first.code, first.routes["POST /refunds"]?.result], first.output).toEqual([3, "inconclusive"]);
  await run(directory, "--update-routes");
  expect(await readFile(join(directory, "tests.routes.yaml"), "utf8")).toMatch(
    /not replayed:.*\n {2}POST \/refunds: .*403/s,
  );
  const { code, output, routes } = await run(directory);
  expect(code, output).toBe(0);
  expect(routes).toEqual({
    "POST /coupons/:id/use": { result: "pass" },
    "POST /refunds": {
      result: "skip",
      reason: "not tested: the service responded with 403 ({}), and its test got 200",
    },
    "POST /mails": { result: "skip", reason: expect.stringContaining("the mock refused") },
    "DELETE /credits": { result: "skip", reason: "not tested: no test reaches it" },
  });
  const files = await readdir(directory, { recursive: true, withFileTypes: true });
  const written = files.filter((one) => one.isFile() && !one.parentPath.endsWith("tests"));
  const texts = new Map<string, string>();
  for (const { name, parentPath } of written) texts.set(name, await readFile(join(parentPath, name), "latin1"));
  expect([...texts.keys()]).toContain("coupons.tests.harvest");
  expect(
    [...texts].filter(([, text]) => text.includes(PASSWORD) || text.includes("eyJhbGci")).map(([name]) => name),
  ).toEqual([]);
  for (const text of [output, texts.get("report.html"), texts.get("report.md"), texts.get("junit.xml")])
    expect(text).toContain("1 of 4 routes tested");
}, 300_000);

test("the suite runs again only when its tests or the code of the service change", async () => {
  const directory = await project("for update");
  const hasRunSuite = async () => (await run(directory, "--route", "/coupons")).hasRunSuite;
  expect([await hasRunSuite(), await hasRunSuite()]).toEqual([true, false]);
  await appendFile(join(directory, "tests/api.mjs"), "\n");
  expect(await hasRunSuite()).toBe(true);
  await writeFile(join(directory, "app.mjs"), APP.replace("values (5)", "values (6)"));
  expect(await hasRunSuite()).toBe(true);
}, 300_000);

test.each([
  ["in any case", "true", "also without the hook"],
  ["only with the hook", "process.env.PGAPPNAME", "the hook may change the results of the suite tests"],
])("a suite that fails %s still gives its requests, and the run says so", async (_, condition, words) => {
  const { code, output } = await run(
    await project("for update", suiteOf(`if (${condition}) throw new Error("timed out");`)),
    "--update-routes",
  );
  expect(code, output).toBe(0);
  expect(output).toContain(words);
});

test("a suite whose writes are all refused gets a message with the refusal", async () => {
  const suite = `import { build } from "../app.mjs";
    await build({}).inject({ method: "POST", url: "/refunds" });`;
  const { code, output } = await run(await project(" ", suite));
  expect(code, output).toBe(3);
  expect(output).toContain("POST /refunds: no test gets a success from it. The first one got 403");
});

test("init finds out that a command is a suite, and a smoke test can stand beside it", async () => {
  const directory = await project("for update", suiteOf(), { smoke: { command: "node smoke.mjs" } });
  await writeFile(
    join(directory, "smoke.mjs"),
    'await fetch(process.env.IDEMPROOF_URL + "/gifts", { method: "POST" });',
  );
  await writeFile(join(directory, "app.mjs"), APP.replace('app.delete("/credits", async () => ({}));', GIFTS));
  const args = ["init", "target.yaml", "--yes", "--record-command", "node tests/api.mjs"];
  const init = await idemproof(args, { directory, env: { IDEMPROOF_SUITE_KEY: "of-this-test" } });
  expect(init.code, init.stdout + init.stderr).toBe(0);
  expect(await readFile(join(directory, "target.yaml"), "utf8")).toMatch(/suite"?: "?node tests\/api.mjs/);
  const { output, routes, hasRunSuite } = await run(directory);
  expect([routes["POST /gifts"]?.result, routes["POST /coupons/:id/use"]?.result, hasRunSuite], output).toEqual([
    "pass",
    "pass",
    false,
  ]);
}, 300_000);

test.each(["load", "bench"])("%s says that it needs a smoke test", async (command) => {
  const { code, stderr } = await idemproof([command, "target.yaml"], { directory: await project(" ") });
  expect([code, stderr]).toEqual([2, expect.stringContaining("found a suite, expected a smoke test")]);
});
