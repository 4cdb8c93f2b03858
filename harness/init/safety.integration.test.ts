import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { shopServer } from "../dev/testing/shop-server.ts";

vi.setConfig({ testTimeout: 180_000 });
let root: string;
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "idemproof-init-"));
});
afterAll(() => rm(root, { recursive: true, force: true }));

/** A folder with these files, and commands that run in it. */
async function project(files: Readonly<Record<string, string>> = {}, env: Record<string, string> = {}) {
  const directory = await mkdtemp(join(root, "shop-"));
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  const path = join(directory, "target.yaml");
  return {
    path,
    async init(...args: readonly string[]) {
      const ran = await idemproof(["init", "--yes", "--skip-database-check", ...args], { directory, env });
      const text = await readFile(path, "utf8");
      return { ...ran, text, file: parse(text) };
    },
    run: (only: string) => idemproof(["run", "target.yaml", "--quick", "--only", only], { directory, env }),
  };
}

const ORDER = ["--request", "POST /orders", "--body", '{"amount":5,"note":"a"}'];
const keyed = { parameters: [{ name: "Idempotency-Key", in: "header" }] };
const documentOf = (paths: object) => ({ "api.json": JSON.stringify({ openapi: "3.0.3", paths }) });

test("a destructive operation, and one on an invented id, are not sent to a running service", async () => {
  await using shop = await shopServer();
  const paths = {
    "/orders": { post: keyed, delete: keyed },
    "/orders/bulk_delete": { post: keyed },
    "/orders/{id}/cancel": { post: keyed },
    "/invoices/{id}/pay": { post: keyed },
  };
  const { stdout } = await (await project(documentOf(paths))).init("api.json", "--url", shop.url);
  expect(new Set(shop.received)).toEqual(new Set(["POST /orders"]));
  expect(stdout).toMatch(/destructive.*bulk_delete/);
  expect(stdout).toMatch(/left out POST \/invoices.*found \{id\}/);

  const named = await project(documentOf(paths));
  const { file } = await named.init("api.json", "--url", shop.url, "--request", "POST /orders/{id}/cancel");
  expect(file.operations.cancel).toMatchObject({
    setup: { order_id: { request: { path: "/orders" } } },
    request: { path: "/orders/${order_id}/cancel" },
  });
});

/**
 * This service keeps keys in memory. `DEFECT` selects a defect. `LOCK` is a folder that only one process can create.
 */
const SERVICE = `
const { DEFECT, LOCK, PORT } = process.env;
if (LOCK) require("node:fs").mkdirSync(LOCK);
const [known, refunded] = [new Map(), new Set()];
let count = 0;
require("node:http").createServer(async (request, response) => {
  const body = await require("node:stream/consumers").text(request);
  const send = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  if (request.method === "GET") return send(request.url === "/ping" ? 200 : 404, {});
  if (DEFECT === "login" && request.headers.authorization !== "Bearer s3cret") return send(401, {});
  const key = (request.method === "PUT" ? request.url : request.headers["x-idempotency-key"]) || String(Math.random());
  if (DEFECT === "long-key" && key.length > 190) return send(500, {});
  if (!known.has(key)) {
    if (DEFECT === "sporadic" && (count += 1) % 2 === 0) return send(502, {});
    if (request.url.endsWith("/refunds") && refunded.size === refunded.add(request.url).size) return send(502, {});
    known.set(key, { id: known.size + 1, request: request.url + body });
  }
  known.get(key).request === request.url + body ? send(201, known.get(key)) : send(422, {});
}).listen(PORT, "127.0.0.1");`;

const NODE = `exec ${process.execPath} server.cjs`;
const serviceWith = (defect: string, files = {}) =>
  project({
    ...files,
    "server.cjs": SERVICE,
    "target.yaml": `start: { command: ${NODE}, replicas: 1, env: { DEFECT: ${defect}, DATABASE_URL: none } }\n`,
  });

test.each([
  ["long-key", "a key of 191 characters got 500", "look-alike-keys"],
  ["sporadic", "valid requests sometimes get 502", "retry-after-answer"],
])("init prints the defect %s, and its file keeps the check", async (defect, words, scenario) => {
  const shop = await serviceWith(defect);
  const { stdout, file } = await shop.init("target.yaml", ...ORDER);
  expect(stdout).toContain(`FOUND POST /orders: ${words}`);
  expect(file.contract).toMatchObject({ extends: "neutral", key: { placement: { header: "X-Idempotency-Key" } } });
  const ran = await shop.run(scenario);
  expect(ran.code, ran.stdout + ran.stderr).toBe(1);
});

test("a setup does not hide that the second refund of a payment fails", async () => {
  const post = { requestBody: { content: { "application/json": { example: { note: "a" } } } } };
  const shop = await serviceWith("none", documentOf({ "/payments": { post }, "/payments/{id}/refunds": { post } }));
  const { stdout } = await shop.init("target.yaml", "api.json", "--request", "POST /payments/{id}/refunds");
  expect(stdout).toMatch(/FOUND .*a second operation on one resource.*502/);
  const ran = await shop.run("retry-after-answer");
  expect(ran.code, ran.stdout + ran.stderr).toBe(1);
});

test("a PUT with the key in its path is tested, on one replica if two share nothing", async () => {
  const shop = await project({ "server.cjs": SERVICE });
  const { file, text, stdout } = await shop.init(
    "--start",
    NODE,
    "--request",
    "PUT /orders/${key}",
    "--body",
    '{"amount":5}',
  );
  expect(stdout).not.toMatch(/needs no key|FOUND/);
  expect(file.contract.key.placement).toEqual({ path: "${key}" });
  expect(file.start).toMatchObject({ replicas: 1, ready: "GET /ping" });
  expect(file.start.env).toEqual({ PORT: "${port}" });
  expect([file.tables, stdout]).toEqual([{ undecided: "inconclusive" }, expect.stringContaining("undecided: warn")]);
  await writeFile(shop.path, text.replace("undecided: inconclusive", "undecided: warn"));
  const ran = await shop.run("duplicates-at-once,look-alike-keys,other-payload-after-completion");
  expect(ran.code, ran.stdout + ran.stderr).toBe(0);
});

test("a service that cannot run twice gets one replica", async () => {
  const shop = await project({ "server.cjs": SERVICE });
  const { file } = await shop.init(
    "--start",
    NODE,
    "--env",
    "LOCK=${scratch}/a",
    "--env",
    "DATABASE_URL=none",
    ...ORDER,
  );
  expect(file.start.replicas).toBe(1);
});

test("a failure leaves a draft that names the fix, and init completes the edited draft", async () => {
  const shop = await serviceWith("login");
  const failed = await shop.init("target.yaml", ...ORDER);
  expect(failed).toMatchObject({ code: 2, stderr: expect.stringMatching(/401.*give credentials[\s\S]*wrote a draft/) });
  expect(failed.text).toMatch(/^# FIX: POST \/orders: it got 401/m);
  await writeFile(
    shop.path,
    failed.text.replace("caller: {}", "caller: { headers: { authorization: Bearer s3cret } }"),
  );
  const { code, text, file } = await shop.init("target.yaml");
  expect([code, file.contract.mismatch]).toEqual([0, [422]]);
  expect(text).not.toMatch(/FIX|Draft/);
});

test("a document without keys leaves a draft, which the next init may replace", async () => {
  const shop = await project(documentOf({ "/orders": { post: {} } }));
  expect(await shop.init("api.json")).toMatchObject({ code: 2, text: expect.stringContaining("--key-header") });
  expect(await shop.init("api.json", "--key-header", "Once")).toMatchObject({ code: 0 });
  expect(await shop.init("api.json")).toMatchObject({ code: 2, stderr: expect.stringContaining("is not replaced") });
});

test("a large YAML document is read in a heap that its whole text would overflow", async () => {
  const fields = Array.from({ length: 20 }, (_, index) => `        field${index}:\n          type: string\n`).join("");
  const schemas = Array.from({ length: 2_500 }, (_, index) => `    Thing${index}:\n      properties:\n${fields}`);
  const text = `openapi: 3.0.3\npaths: ${JSON.stringify({ "/orders": { post: keyed } })}\ncomponents:\n  schemas:\n${schemas.join("")}`;
  const shop = await project({ "api.yaml": text }, { NODE_OPTIONS: "--max-old-space-size=100" });
  expect(Object.keys((await shop.init("api.yaml")).file.operations)).toEqual(["orders"]);
});
