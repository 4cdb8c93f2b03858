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
  expect(stdout).toMatch(/bulk_delete: it is destructive/);
  expect(stdout).toMatch(/left out POST \/invoices.*no request creates a value for \{id\}/);

  const named = await project(documentOf(paths));
  const { file } = await named.init("api.json", "--url", shop.url, "--request", "POST /orders/{id}/cancel");
  expect(file.operations.cancel).toMatchObject({
    setup: { order_id: { request: { path: "/orders" } } },
    request: { path: "/orders/${order_id}/cancel" },
  });
});

/**
 * This service keeps keys in memory. With `DEFECT=login`, it demands a token.
 */
const SERVICE = `
const { DEFECT, PORT } = process.env;
const known = new Map();
require("node:http").createServer(async (request, response) => {
  const body = await require("node:stream/consumers").text(request);
  const send = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  if (request.method === "GET") return send(request.url === "/ping" ? 200 : 404, {});
  if (DEFECT === "login" && request.headers.authorization !== "Bearer s3cret") return send(401, {});
  const key = (request.method === "PUT" ? request.url : request.headers["x-idempotency-key"]) || String(Math.random());
  if (!known.has(key)) known.set(key, { id: known.size + 1, request: request.url + body });
  known.get(key).request === request.url + body ? send(201, known.get(key)) : send(422, {});
}).listen(PORT, "127.0.0.1");`;

const NODE = `exec ${process.execPath} server.cjs`;

test("a PUT with the key in its path is tested, on one replica if two share nothing", async () => {
  const shop = await project({ "server.cjs": SERVICE });
  const { file, text, stdout } = await shop.init(
    "--operations",
    "--start",
    NODE,
    "--request",
    "PUT /orders/${key}",
    "--body",
    '{"amount":5}',
  );
  expect(file.contract.key.placement).toEqual({ path: "${key}" });
  expect(file.start).toMatchObject({ replicas: 1, ready: "GET /ping" });
  expect(file.start.env).toEqual({ PORT: "${port}" });
  expect([file.tables, stdout]).toEqual([{ undecided: "inconclusive" }, expect.stringContaining("one replica")]);
  await writeFile(shop.path, text.replace("undecided: inconclusive", "undecided: warn"));
  const ran = await shop.run("duplicates-at-once,look-alike-keys,other-payload-after-completion");
  expect(ran.code, ran.stdout + ran.stderr).toBe(0);
});

test("a failure leaves a draft that names the fix, and init completes the edited draft", async () => {
  const shop = await project({
    "server.cjs": SERVICE,
    "target.yaml": `start: { command: ${NODE}, replicas: 1, env: { DEFECT: login, DATABASE_URL: none } }\n`,
  });
  const failed = await shop.init("target.yaml", "--operations", ...ORDER);
  expect(failed).toMatchObject({ code: 2, stderr: expect.stringMatching(/401.*give credentials[\s\S]*wrote a draft/) });
  expect(failed.text).toMatch(/^# FIX: POST \/orders: it got 401/m);
  await writeFile(shop.path, `${failed.text}callers: { caller: { headers: { authorization: Bearer s3cret } } }\n`);
  const { code, text, file } = await shop.init("target.yaml");
  expect([code, file.operations.orders.request.body]).toEqual([0, { amount: 5, note: "a" }]);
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
