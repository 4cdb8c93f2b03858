import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";

const PARTIAL = "start: { command: exec node server.js, replicas: 1 }";

async function init(files: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const directory = await temporaryFiles({ "target.yaml": PARTIAL, ...files });
  const ran = await idemproof(["init", "target.yaml", "--yes", "--skip-database-check", ...args], { directory });
  const text = await readFile(join(directory, "target.yaml"), "utf8");
  return { ...ran, directory, text, file: parse(text) };
}

test("a variable from the log, the one that moves the port, and a header from a refusal get into the file", async () => {
  const server = `
    const settings = process.env, made = new Map();
    if (!settings["SHOP" + "_SECRET"]) throw new Error("SHOP_SECRET is required");
    require("node:http").createServer(({ method, headers }, response) => {
      if (method === "GET") return response.writeHead(401).end();
      if (!headers["x-shop-id"]) return response.writeHead(400).end("X-Shop-Id is required");
      const key = headers["idempotency-key"] ?? Math.random();
      response.writeHead(201).end(JSON.stringify({ id: made.get(key) ?? made.set(key, made.size).get(key) }));
    }).listen(settings.SHOP_DOOR ?? ${await freePort()}, "127.0.0.1");`;
  const { code, stderr, file, text } = await init({ "server.js": server }, "--operations", "--request", "POST /orders");
  expect(code, stderr).toBe(0);
  expect(file.start).toMatchObject({
    env: { SHOP_SECRET: expect.any(String), SHOP_DOOR: "${port}" },
    readyStatus: 401,
  });
  expect(file.callers.caller.headers).toEqual({ "x-shop-id": "1" });
  expect(text).not.toContain("FIX");
}, 240_000);

test("a payload becomes a journey that finds its route, and signs it as the code demands", async () => {
  const server = `
    const db = new (require(${JSON.stringify(join(PROJECT, "node_modules", "libsql"))}))(process.env.DB_FILE, { timeout: 5000 });
    db.exec("create table if not exists seen (key text unique); create table if not exists sales (id integer primary key, amount int)");
    const once = db.transaction((key) => db.prepare("insert or ignore into seen values (?)").run(key).changes && db.exec("insert into sales values (null, 5)"));
    const routes = new Map(), app = { post: (path, handle) => routes.set(path, handle) };
    app.post("/webhooks/carrier", (req) => {
      const digest = require("node:crypto").createHmac("sha256", process.env.WEBHOOK_SECRET).update(req.text).digest("hex");
      if (req.headers["x-carrier-signature"] !== digest) return [401, {}];
      const { event_id } = req.body;
      return once(event_id), [200, {}];
    });
    require("node:http").createServer(async (request, response) => {
      request.text = await require("node:stream/consumers").text(request);
      request.body = JSON.parse(request.text || "{}");
      const [status, body] = routes.get(request.url)?.(request) ?? [404, {}];
      response.writeHead(status).end(JSON.stringify(body));
    }).listen(process.env.PORT, "127.0.0.1");`;
  const env = "{ DB_FILE: '${scratch}/app.db', WEBHOOK_SECRET: test-secret }";
  const partial = `start: { command: exec node server.js, replicas: 1, env: ${env} }`;
  const files = { "server.js": server, "target.yaml": partial, "paid.json": '{"event_id":"evt_1","type":"paid"}' };
  const { code, stderr, file, directory } = await init(files, "paid.json");
  expect(code, stderr).toBe(0);
  expect(file.journeys.paid.file).toBe("paid.journey.yaml");
  expect(parse(await readFile(join(directory, "paid.journey.yaml"), "utf8")).steps).toMatchObject([
    {
      request: { path: "/webhooks/carrier" },
      sign: { header: "x-carrier-signature", secret: "${env:WEBHOOK_SECRET}" },
    },
  ]);
}, 240_000);
