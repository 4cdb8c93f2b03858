import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";

const SERVER = `
  const routes = new Map(), made = new Map(), users = new Set(), app = { post: (path, handle) => routes.set(path, handle) };
  app.post("/register", (req) => {
    const { email, password } = req.body;
    return users.add(email), [201, {}];
  });
  app.post("/login", (req) => {
    const { email, password } = req.body;
    return users.has(email) ? [200, { token: "token-of-a-user" }] : [401, {}];
  });
  app.post("/orders", (req) => {
    if (req.headers.authorization !== "Bearer token-of-a-user") return [401, {}];
    const key = req.headers["idempotency-key"] ?? Math.random();
    return [201, { id: made.get(key) ?? made.set(key, made.size).get(key) }];
  });
  require("node:http").createServer(async (request, response) => {
    request.body = JSON.parse((await require("node:stream/consumers").text(request)) || "{}");
    const [status, body] = routes.get(request.url)?.(request) ?? [404, {}];
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(process.env.PORT, "127.0.0.1");`;

async function init(...args: readonly string[]) {
  const directory = await temporaryFiles({
    "package.json": "{}",
    "server.js": SERVER,
    "old.http": "POST http://localhost:3000/purchases\nIdempotency-Key: 1\n\n{}",
  });
  const options = ["--yes", "--skip-database-check", "--env", "DATABASE_URL=none"];
  const { code, stdout, stderr } = await idemproof(["init", ...options, ...args], { directory });
  expect(code, stderr).toBe(0);
  return { stdout, file: parse(await readFile(join(directory, "target.yaml"), "utf8")) };
}

test("the service's own operations follow a file of which no request works", async () => {
  const { stdout, file } = await init("old.http");
  expect(Object.keys(file.operations)).toEqual(["orders"]);
  expect(stdout).toContain("POST /purchases: it got 404");
}, 240_000);

test("a new user replaces the refused token of a curl line", async () => {
  const headers = ["-H", "Authorization: Bearer YOUR_TOKEN_HERE", "-H", "Idempotency-Key: 1"];
  const { file } = await init("--", "curl", `http://127.0.0.1:${await freePort()}/orders`, ...headers, "--json", "{}");
  expect(file.callers.caller.login.request.path).toBe("/login");
  expect(file.start.seed).toContain("/register");
}, 240_000);
