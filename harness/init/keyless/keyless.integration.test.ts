import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { parseTarget } from "../../target-file/target-file.ts";

const SERVICE = `
const pool = new (require(${JSON.stringify(join(PROJECT, "node_modules", "pg"))}).Pool)({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const one = async (sql, ...values) => (await pool.query(sql, values)).rows[0];
const routes = new Map();
const app = { post: (path, handler) => routes.set(path, handler) };
app.post("/bills", async (req) => [201, await one("insert into bills (code, worth) values ($1, $2) returning id", req.body.code, req.body.worth)]);
app.post("/bills/:id/pay", async (req) => [303, await one("insert into entries values ($1, 'paid')", req.id)]);
app.post("/bills/:id/notes", async (req) => [201, await one("insert into entries values ($1, $2)", req.id, req.body.text)]);
app.post("/disputes", async (req) => [(await one("update bills set is_open = false where id = $1 and is_open returning 1", req.body.bill_id)) ? 201 : 409]);
app.post("/cron/remind", async (req) => {
  if (req.headers.authorization !== "Token " + process.env.CRON_SECRET) return [401];
  return [200, await one("insert into entries select id, 'reminded' from bills")];
});
const server = require("node:http").createServer(async (request, response) => {
  const text = await require("node:stream/consumers").text(request);
  const handler = routes.get(request.url.replace(/\\d+/, ":id")) ?? (async () => [request.method === "GET" ? 200 : 404]);
  const req = { id: /\\d+/.exec(request.url)?.[0], headers: request.headers, body: JSON.parse(text || "{}") };
  const [status, result = {}] = await handler(req).catch(() => [400]);
  response.writeHead(status).end(JSON.stringify(result));
});
pool.query(\`create table if not exists bills (id serial primary key, code text not null, worth int not null, is_open bool default true);
  create table if not exists entries (bill int not null references bills, what text not null)\`)
  .then(() => server.listen(process.env.PORT, "127.0.0.1"));`;

test("a service without keys gets once and scheduled, and a route that may repeat stays a comment", {
  timeout: 240_000,
}, async () => {
  const directory = await temporaryFiles({
    "package.json": "{}",
    "server.js": SERVICE,
    "README.md": 'curl -X POST localhost:3000/cron/remind -H "authorization: Token $CRON_SECRET"',
  });
  const { code, stdout, stderr } = await idemproof(["init", "--yes", "--header", "authorization: Bearer ann"], {
    directory,
  });
  expect(code, stderr).toBe(0);
  const text = await readFile(join(directory, "target.yaml"), "utf8");
  const file = parse(text);
  const request = { method: "POST", path: "/bills", body: { code: "${operation}", worth: 1 } };
  const setup = { bill_id: { request, value: "/id" } };
  expect(file.operations, text).toEqual({
    pay: { setup, request: { method: "POST", path: "/bills/${bill_id}/pay" }, success: [303], once: "bill_id" },
    disputes: {
      setup,
      request: { method: "POST", path: "/disputes", body: { bill_id: "${bill_id}" } },
      once: "bill_id",
    },
    remind: {
      setup: { bill: { request } },
      request: {
        method: "POST",
        path: "/cron/remind",
        headers: { authorization: `Token ${file.start.env.CRON_SECRET}` },
      },
      scheduled: true,
    },
  });
  expect(text).toMatch(/once: bill_id # a guess from its name/);
  expect(text).toMatch(/notes is a comment in the file: [\s\S]*\n {2}# notes:\n/);
  expect(`${text}${stdout}`).not.toMatch(/contract|\bkey\b/);
  const withNotes = parse(text.replaceAll(/^ {2}# /gm, "  "));
  expect(withNotes.operations.notes.once).toBe("bill_id");
  parseTarget(withNotes, directory, (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
});
