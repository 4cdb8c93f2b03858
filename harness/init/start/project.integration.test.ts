import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

vi.setConfig({ testTimeout: 600_000 });

const SKIP = "--skip-database-check";
const bodyOf = (example: object) => ({ requestBody: { content: { "application/json": { example } } } });
const keyed = { parameters: [{ name: "Idempotency-Key", in: "header" }] };
const DOCUMENT = {
  openapi: "3.0.3",
  paths: {
    "/register": { post: bodyOf({ email: "", password: "" }) },
    "/login": { post: bodyOf({ email: "", password: "" }) },
    "/orders": { post: { ...keyed, ...bodyOf({ item: "tea", quantity: 1 }) } },
  },
};

/** This service loads .env as dotenv does, and fails if it gets a value from that file. */
const SHOP = `
const { createHmac } = require("node:crypto");
for (const [, name, value] of require("node:fs").readFileSync(".env", "utf8").matchAll(/(\\w+)=(.*)/g)) process.env[name] ??= value;
if (Object.values(process.env).some((value) => value.includes("_mine"))) throw new Error("a value of .env");
const pool = new (require(${JSON.stringify(join(PROJECT, "node_modules", "pg"))}).Pool)({ connectionString: process.env.SHOP_DB });
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const one = async (sql, ...values) => (await pool.query(sql, values)).rows[0];
async function respond({ method, url, headers }, text) {
  if (method === "GET") return url === "/openapi.json" ? [200, ${JSON.stringify(DOCUMENT)}] : [404, {}];
  const body = JSON.parse(text);
  if (url === "/register") return [201, await one("insert into users values ($1) returning 1", body.email)];
  if (url === "/login") return [200, { data: { token: "of-" + (await one("select * from users where email = $1", body.email)).email } }];
  if (method === "POST" && url === "/hooks/stripe") {
    const [, at, signature] = /t=(\\d+),v1=(\\w+)/.exec(headers["stripe-signature"]);
    if (signature !== createHmac("sha256", process.env.STRIPE_WEBHOOK_SECRET).update(at + "." + text).digest("hex")) return [400, {}];
    return [200, await one("insert into orders (item) values ($1)", body.data.object.id) ?? {}];
  }
  if (!headers.authorization) return [401, {}];
  const key = headers.authorization + url + (headers["idempotency-key"] ?? Math.random());
  await one(\`with made as (insert into orders (key, item, request) values ($1, $2, $3) on conflict do nothing returning item)
    update stock set sold = sold + 1 where item in (select item from made)\`, key, body.item, text);
  const { id, request } = await one("select * from orders where key = $1", key);
  return request === text ? [201, { id }] : [400, { code: "key_reused" }];
}
const server = require("node:http").createServer(async (request, response) => {
  const text = await require("node:stream/consumers").text(request);
  const [status, body] = await respond(request, text).catch(() => [503, {}]);
  response.writeHead(status).end(JSON.stringify(body));
});
pool.query(\`create table if not exists users (email text primary key);
  create table if not exists stock (item text primary key, sold int); insert into stock values ('tea', 0) on conflict do nothing;
  create table if not exists orders (id uuid primary key default gen_random_uuid(), key text unique, item text, request text)\`)
  .then(() => server.listen(process.env.PORT, "127.0.0.1"));`;

async function shop() {
  const directory = await temporaryFiles({
    "package.json": "{}",
    "server.js": SHOP,
    ".env": "SHOP_DB=postgres://127.0.0.1:1/db_mine\r\nSTRIPE_KEY=sk_live_mine\r\nSTRIPE_WEBHOOK_SECRET=whsec_mine\r\n",
  });
  const read = (path: string): Promise<string> => readFile(join(directory, path), "utf8").catch(() => "");
  return {
    directory,
    read,
    async init(...args: readonly string[]) {
      const ran = await idemproof(["init", ...args], { directory });
      const text = await read("target.yaml");
      return { ...ran, text, file: parse(text) };
    },
  };
}

test("init alone shows its plan, signs up, and writes a file that passes without a value of .env", async () => {
  const { init, read, directory } = await shop();
  const unasked = await init();
  expect(unasked).toMatchObject({
    code: 2,
    text: "",
    stderr: expect.stringMatching(/--record-command[\s\S]*exec node server.js[\s\S]*add --yes/),
  });

  const { code, stdout, stderr, text, file } = await init("--yes", "--ci");
  expect(code, stderr).toBe(0);
  expect(stdout + stderr + text).not.toContain("_mine");
  expect(Object.keys(file), text).toEqual(["name", "start", "dependencies", "journeys", "tables"]);
  expect(parse(await read("requests.journey.yaml")).steps).toMatchObject([
    { request: { path: "/register" } },
    { request: { path: "/login" }, take: { token: { value: "/data/token" } } },
    { request: { headers: { authorization: "Bearer ${token}", "idempotency-key": "${key}" }, body: { item: "tea" } } },
  ]);
  expect(file.dependencies.stripe).toMatchObject({ host: "api.stripe.com" });
  expect(await read(".gitignore")).toBe(".idemproof/\n/reports/\n");
  expect(await read(".github/workflows/idemproof.yml")).toContain("run target.yaml --quick");
  const ran = await idemproof(["run", "target.yaml", "--quick", "--route", "POST /orders"], { directory });
  expect(ran.code, ran.stdout + ran.stderr).toBe(0);
});

/** This service opens its SQLite file only at the first order. */
const LAZY = `
let db;
require("node:http").createServer(({ method, headers }, response) => {
  if (method === "GET") return response.end();
  db ??= new (require(${JSON.stringify(join(PROJECT, "node_modules", "libsql"))}))(process.argv[2] + "/lazy.db", { timeout: 5000 });
  db.exec("create table if not exists orders (key text unique)");
  const key = headers["idempotency-key"];
  if (key) db.prepare("insert or ignore into orders values (?)").run(key);
  response.writeHead(key ? 201 : 400).end(JSON.stringify({ id: key }));
}).listen(process.env.PORT, "127.0.0.1");`;

test("a SQLite file of the first request is watched, and the PostgreSQL that a draft guessed is left out", async () => {
  const directory = await temporaryFiles({ "server.js": LAZY });
  const options = ["--request", "POST /orders", "--yes"];
  const drafted = await idemproof(["init", "--start", "exec node wrong.js ${scratch}", ...options], { directory });
  const path = join(directory, "target.yaml");
  const draft = await readFile(path, "utf8");
  expect(draft, drafted.stderr).toContain("${postgres}");
  await writeFile(path, draft.replace("exec node wrong.js", "exec node server.js"));
  const { code, stdout, stderr } = await idemproof(["init", "target.yaml", "--yes", SKIP], { directory });
  expect(code, stderr).toBe(0);
  const { start, tables } = parse(await readFile(path, "utf8"));
  expect([start.env, tables.on]).toEqual([{ PORT: "${port}" }, "sqlite://${scratch}/lazy.db"]);
  expect(stdout).toContain("with 1 journey");
});

test("a saved event becomes a signed request of a journey, and a receiver that handles it twice is named", async () => {
  const { init, read, directory } = await shop();
  const event = { id: "evt_1", object: "event", type: "charge.succeeded", data: { object: { id: "ch_1" } } };
  await mkdir(join(directory, "saved"));
  await writeFile(join(directory, "saved", "event.json"), `\ufeff${JSON.stringify(event, null, 2)}`);
  const { code, stdout, stderr } = await init("saved/event.json", "--yes");
  expect(code, stderr).toBe(0);
  expect(parse(await read("event.journey.yaml")).steps).toMatchObject([
    { request: { path: "/hooks/stripe" }, sign: { scheme: "stripe" } },
  ]);
  expect(stdout).toMatch(/repeat of POST \/hooks\/stripe runs again/);
});

test("a caller's setup runs once for all operations", async () => {
  const received: string[] = [];
  await using server = createServer(({ method, url, headers }, response) => {
    received.push(`${method} ${url}`);
    response.writeHead(method === "GET" ? 404 : 202).end(JSON.stringify({ id: headers["idempotency-key"] }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const operations = {
    a: { request: { path: "/a", body: { amount: 1 } } },
    b: { request: { path: "/b", body: { amount: 1 } } },
  };
  const callers = { ann: { setup: { account: { request: { path: "/accounts", body: {} }, value: "/id" } } } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify({ urls: [url], callers, operations }) });
  const { code, stderr } = await idemproof(["init", "target.yaml", "--yes"], { directory });
  expect(code, stderr).toBe(0);
  expect(received).toEqual(["POST /accounts", "POST /a", "POST /b"]);
});

test("a document on another machine is not downloaded without --allow-host", async () => {
  const { code, stderr } = await idemproof(["init", "https://api.invalid/openapi.json"], {
    directory: await temporaryFiles(),
  });
  expect([code, stderr]).toEqual([2, expect.stringContaining("add --allow-host api.invalid")]);
});
