// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const POST = `const post = (path, body = {}, headers = {}) =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers }).then((one) => one.json());`;

async function run(target: object, files: Record<string, string> = {}, ...flags: string[]) {
  const directory = await temporaryFiles({ ...files, "target.yaml": JSON.stringify(target) });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", ...flags], { directory });
  const read = (name: string) => readFile(join(directory, "out", name), "utf8");
  const report = async (): Promise<Report> => JSON.parse(await read("report.json"));
  const routes = async () => Object.fromEntries(((await report()).routes ?? []).map((one) => [one.route, one.result]));
  return { ...ran, output: ran.stdout + ran.stderr, directory, read, report, routes };
}

async function shipped(folder: string, env = {}) {
  const directory = join(PROJECT, "targets", folder);
  const file = parse(await readFile(join(directory, "target.yaml"), "utf8"));
  return { ...file, start: { ...file.start, directory, env: { ...file.start.env, ...env } } };
}

test("a correct service passes on each route, its lease of a minute runs out, and planted defects fail", async () => {
  const { code, output, routes, report, directory } = await run(await shipped("examples/wallet"));
  expect(code, output).toBe(0);
  expect(Object.values(await routes())).toEqual(["pass", "pass", "pass", "pass"]);
  expect((await report()).proof).toContainEqual(
    expect.objectContaining({ name: "wallets.balance", second: "fails", missing: "fails" }),
  );
  expect((await idemproof(["check", "out/history.ndjson"], { directory })).code).toBe(0);
});

test("five defects fail, each in the trial that is made for it", async () => {
  const file = await shipped("examples/wallet", { BUGS: "refund,event,limit,payload,mail" });
  const journeys = { smoke: { ...file.journeys.smoke, environments: 2 } };
  const { code, output, report, read } = await run({ ...file, journeys, name: "broken-wallet" });
  expect(await read("history.ndjson"), "a second environment takes some trials").toContain("in the recording of");
  const events = (await read("history.ndjson"))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const steps = events.flatMap((one) => one.group?.trials ?? []).flatMap((one) => one.trace?.steps ?? []);
  expect(steps.filter((one) => one.isBackground && one.writes.includes("wallets"))).toEqual([]);
  expect(code, output).toBe(1);
  const messages = (await report()).invariants.flatMap(({ violations }) => violations.map(({ message }) => message));
  for (const cause of [
    /refund with its duplicate before .* wallets.balance is 1300/,
    /bank with a refused write to wallets, wallets.balance is 0/,
    /room for one more.* wallets.balance is -200/,
    /with another amount, a different request with a used key gets a success/,
    /a lost reply to its background call .* calls to POST \/mails at mail is 2/,
  ])
    expect(messages).toContainEqual(expect.stringMatching(cause));
});

const PAY = `await post("/invoices/" + (await post("/invoices", { note: "x", amount: 1999 })).id + "/pay");`;
const BOOK = `const show = await post("/shows", { title: "x", price: 4500, seats: 2 });
  await post("/shows/" + show.id + "/tickets", {}, { authorization: "Bearer ann-token" });`;

// These services must get the same verdicts from a recorded test as from their hand-written `once` and `race` settings.
test.each([
  ["zoo/check-then-pay", PAY, ["POST /invoices/:id/pay"]],
  ["zoo/last-seat-sold-twice", BOOK, ["POST /shows/:id/tickets"]],
  ["zoo/refused-buyer-pays", BOOK, ["POST /shows/:id/tickets"]],
  ["examples/box-office", PAY + BOOK, []],
])("%s has the same verdict on restored checkpoints as with fresh objects", async (folder, script, failed) => {
  const { name, start } = await shipped(folder, { SMOKE: POST + script });
  const routes = { "POST /shows/:id/tickets": "allowed", "POST /shows": "allowed", "POST /invoices": "allowed" };
  const ran = await run({
    name,
    start,
    journeys: { smoke: { command: 'node --input-type=module -e "$SMOKE"', routes } },
  });
  expect(ran.code, ran.output).toBe(failed.length);
  expect(Object.entries(await ran.routes()).flatMap(([route, result]) => (result === "fail" ? route : []))).toEqual(
    failed,
  );
  expect(await ran.read("history.ndjson")).not.toContain("ann-token");
});

/** A service that keeps its idempotency keys and one-time codes in memory. */
const FORGETFUL = `import { createServer } from "node:http";
const [keys, codes] = [new Set(), new Set()];
createServer(async ({ url, headers }, response) => {
  const code = crypto.randomUUID();
  if (url === "/codes") codes.add(code);
  if (url === "/redeem" && !codes.delete(headers["x-code"])) return response.writeHead(403).end("{}");
  const isNew = url === "/orders" && !keys.has(headers["idempotency-key"]) && keys.add(headers["idempotency-key"]);
  if (isNew || url === "/redeem") await fetch(process.env.BANK + url, { method: "POST" }).catch(() => undefined);
  response.end(JSON.stringify({ code }));
}).listen(process.env.PORT, "127.0.0.1");`;

function forgetful(script: string, journey = {}) {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}", BANK: "${dependency.bank}" },
    ready: "GET /",
    sandbox: true,
  };
  const dependencies = { bank: { respond: { "POST /*": { body: {} } } } };
  const journeys = { smoke: { command: "node smoke.mjs", ...journey } };
  return run(
    { name: "broken-memory", start, dependencies, journeys },
    { "server.mjs": FORGETFUL, "smoke.mjs": POST + script },
  );
}

test("keys in memory are tested with a restart before each play, and fail on the second replica", async () => {
  const { code, output, routes } = await forgetful(`await post("/orders", {}, { "idempotency-key": "k-1" });`);
  expect(code, output).toBe(1);
  expect(await routes()).toEqual({ "POST /orders": "fail" });
  expect(output).toContain("keep the keys where every process sees them");
  expect(output).not.toContain("start.replicas");
});

test("a route that never plays clean is not tested, and prevents a pass", async () => {
  const { code, output } = await forgetful(`await post("/redeem", {}, { "x-code": (await post("/codes")).code });`);
  expect(code, output).toBe(3);
  expect(output).toMatch(/\? POST \/redeem .*a baseline got 403/s);
  expect(output).toContain("journeys.smoke.routes.POST /redeem: untested");
});

test.each([
  ["fails", `await post("/codes"); throw new Error("my words");`, "It must pass"],
  ["hangs", `console.log("my words"); setInterval(() => {}, 100);`, "hangs"],
  ["sends nothing", `console.log("my words");`, "sent no request"],
])("a test that %s ends its journey with 2 and its output", async (_, script, words) => {
  const { code, stderr } = await forgetful(script, words === "hangs" ? { timeoutMs: 2_000 } : {});
  expect(code, stderr).toBe(2);
  expect(stderr).toContain(words);
  expect(stderr).toContain("my words");
});

/** A service that commits the idempotency key before its work, and rate-limits each process to nine requests. */
const LIMITED = `import { createServer } from "node:http";
import Database from ${JSON.stringify(import.meta.resolve("libsql"))};
const db = new Database("shop.db");
db.exec("pragma busy_timeout = 3000; create table if not exists seen (key text primary key); create table if not exists orders (total int)");
let count = 0;
createServer(({ method, headers }, response) => {
  try {
    if (method === "GET") response.statusCode = 200;
    else if (++count > 9) response.statusCode = 429;
    else if (db.prepare("insert or ignore into seen values (?)").run(headers["idempotency-key"]).changes) db.exec("insert into orders values (5)");
  } catch {
    response.statusCode = 500;
  }
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test("a write to an SQLite file of the project gets its fault, also behind a rate limit", async () => {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}" },
    ready: "GET /",
    replicas: 1,
    sandbox: true,
  };
  const files = {
    "server.mjs": LIMITED,
    "smoke.mjs": `${POST} await post("/orders", {}, { "idempotency-key": "key-1" });`,
  };
  const { code, output, report } = await run(
    { name: "broken-key", start, journeys: { smoke: { command: "node smoke.mjs" } } },
    files,
  );
  expect(code, output).toBe(1);
  const messages = (await report()).invariants.flatMap(({ violations }) => violations.map(({ message }) => message));
  expect(messages).toEqual([expect.stringMatching(/a refused write to orders, the number of new rows in orders is 0/)]);
});

/**
 * Claims a key, stores an order, and completes the key. An error frees the key, and only `ATOMIC` undoes the order.
 * It also holds a lock that expires, and ignores an error at its release.
 */
const COMPLETING = `import { createServer } from "node:http";
import Database from ${JSON.stringify(import.meta.resolve("libsql"))};
const db = new Database(process.env.FILE);
db.exec("pragma busy_timeout = 3000; create table if not exists seen (key text primary key, is_done int); create table if not exists orders (total int)");
db.exec("create table if not exists locks (name text primary key, expires_at int)");
function complete(key) {
  db.prepare("insert or replace into locks values ('orders', ?)").run(Date.now() + 5000);
  db.exec("insert into orders values (5)");
  try { db.exec("delete from locks"); } catch {}
  db.prepare("update seen set is_done = 1 where key = ?").run(key);
}
createServer(({ method, headers: { "idempotency-key": key } }, response) => {
  try {
    if (method === "POST" && db.prepare("insert or ignore into seen values (?, 0)").run(key).changes)
      (process.env.ATOMIC ? db.transaction(complete) : complete)(key);
  } catch {
    db.prepare("delete from seen where key = ?").run(key);
    response.statusCode = 500;
  }
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test.each([
  [
    "is done twice",
    "",
    [expect.stringMatching(/a refused second write to seen, the number of new rows in orders is 2/)],
  ],
  ["is done once in a transaction", "1", []],
])("if SQLite refuses the update of a new key, the order %s", async (_, ATOMIC, expected) => {
  const env = { PORT: "${port}", FILE: "${scratch}/shop.db", ATOMIC };
  const start = { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 };
  const files = {
    "server.mjs": COMPLETING,
    "smoke.mjs": `${POST} await post("/orders", {}, { "idempotency-key": "key-1" });`,
  };
  const journeys = { smoke: { command: "node smoke.mjs" } };
  const { code, output, report } = await run(
    { name: "completing", start, journeys },
    files,
    "--only",
    "each-write-refused",
  );
  const messages = (await report()).invariants.flatMap(({ violations }) => violations.map(({ message }) => message));
  expect([code, messages], output).toEqual([expected.length, expected]);
});

/**
 * A service that logs each request in the folder `trail`.
 * If SCRAPS is set, each request also leaves a random number of files.
 */
const NOISY = `import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
createServer(({ method, url, headers }, response) => {
  if (method === "GET") return response.end();
  const save = (folder, name = crypto.randomUUID()) => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(folder + "/" + name, "x");
  };
  if (!process.env.SCRAPS) save("trail");
  else for (let left = Math.random() * 60; left > 0; left--) save("scraps");
  if (url.includes("/", 1)) return response.writeHead(404).end("{}");
  save(url.slice(1), url === "/refunds" ? undefined : headers["idempotency-key"]);
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

function noisy(routes: readonly string[], env = {}) {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}", ...env },
    ready: "GET /",
    replicas: 1,
    sandbox: true,
  };
  const script = routes.map((one, at) => `await post("/${one}", {}, { "idempotency-key": "key-${at}" });`).join("");
  return run(
    { name: "broken-refunds", start, journeys: { smoke: { command: "node smoke.mjs" } } },
    { "server.mjs": NOISY, "smoke.mjs": POST + script },
  );
}

test("what a request to no route writes too is no effect, and hides no defect", async () => {
  const { output, routes } = await noisy(["orders", "invoices", "parcels", "refunds"]);
  expect(await routes(), output).toEqual({
    "POST /orders": "pass",
    "POST /invoices": "pass",
    "POST /parcels": "pass",
    "POST /refunds": "fail",
  });
});

test("a place that equal plays write differently is named, and the rest of the route is tested", async () => {
  const { output, routes } = await noisy(["refunds"], { SCRAPS: "1" });
  expect(await routes(), output).toEqual({ "POST /refunds": "fail" });
  expect(output).toContain('tables.ignore: ["file:scraps/*"]');
});
