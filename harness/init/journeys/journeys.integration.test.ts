import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";

const PROJECT = {
  "package.json": '{ "scripts": { "start": "node server.js" } }',
  ".env.example": "FAST_PATH=1\n",
  "server.js": `
const secret = process.env.WEBHOOK_SECRET ?? "in-the-code";
require("node:http").createServer(async (request, response) => {
  if (request.method === "GET") return response.end(process.env.FAST_PATH);
  if (request.headers.signature !== secret) return response.writeHead(401).end();
  await fetch(process.env.PROVIDER_URL + "/mails", { method: "POST", headers: { "idempotency-key": "k" } });
  response.end("{}");
}).listen(process.env.PORT);`,
  "client.mjs": `
const { ok } = await fetch(process.env.IDEMPROOF_URL + "/hooks", { method: "POST", headers: { signature: "in-the-code" } });
process.exit(ok ? 0 : 1);`,
};
const INIT = ["init", "--yes", "--skip-database-check"];

test("a test becomes a journey without guessed switches, and a second init changes nothing", async () => {
  const directory = await temporaryFiles(PROJECT);
  const path = join(directory, "target.yaml");
  const init = async () => {
    const { code, stderr } = await idemproof([...INIT, "--record-command", "node client.mjs"], { directory });
    expect(code, stderr).toBe(0);
    // The snapshot needs no trial, so the lack of one must not make init play the journey again.
    expect(stderr).not.toContain("repeating journey");
    return readFile(path, "utf8");
  };
  const text = await init();
  const { start, journeys, dependencies } = parse(text);
  expect(journeys).toEqual({ client: { command: "node client.mjs", snapshot: "client.routes.yaml" } });
  expect(parse(await readFile(join(directory, "client.routes.yaml"), "utf8"))).toEqual({
    "POST /hooks": "changes nothing",
    logs: [],
    unreached: { from: "source" },
  });
  expect(start.env).toEqual({ PORT: "${port}", PROVIDER_URL: "${dependency.provider}" });
  expect(dependencies.provider.key).toEqual({ header: "Idempotency-Key" });
  expect(text.split("\n").length).toBeLessThanOrEqual(25);
  await writeFile(path, `${text}#   my note\n`);
  expect(await init()).toBe(`${text}#   my note\n`);
});

test.each([
  ["that locks its folder gets one replica", "process.exit(1)", 1],
  ["that shares its folder keeps two", "", undefined],
])("a service %s", { tags: "linux" }, async (_, besideOwner, replicas) => {
  const locking = `require("node:net").createServer().listen("\\0" + process.env.DATA).on("error", () => { ${besideOwner} });`;
  const directory = await temporaryFiles({ ...PROJECT, "server.js": locking + PROJECT["server.js"] });
  const words = ["--env", "DATA=${scratch}", "--record-command", "node client.mjs"];
  const { code, stderr } = await idemproof([...INIT, ...words], { directory });
  expect(code, stderr).toBe(0);
  expect(parse(await readFile(join(directory, "target.yaml"), "utf8")).start.replicas).toBe(replicas);
});

test.each([
  ["--record-variable", "process.env.BASE_URL"],
  ["--record-port", '"http://127.0.0.1:3000"'],
])("after a test sends no request, the printed command works with the advised %s", async (flag, address) => {
  const port = String(await freePort());
  const client = PROJECT["client.mjs"].replace("process.env.IDEMPROOF_URL", address.replace("3000", port));
  const directory = await temporaryFiles({ ...PROJECT, "client.mjs": client });
  const words = ["--output", "Ann's shop.yaml", "--record-command", "node client.mjs"];
  const { stderr } = await idemproof([...INIT, ...words], { directory });
  expect(stderr).not.toContain("sandbox: { allow");
  const advice = new RegExp(`${flag} \\w+`).exec(stderr)?.[0].replace("3000", port);
  const next = await runProcess("sh", ["-c", `${/then: (.*)/.exec(stderr)?.[1]} ${advice}`], { directory });
  expect(next.stdout, next.stderr).toContain("with 1 journey after 1 request");
});

test("a slow service starts once, and the advised run fills its snapshot", { timeout: 120_000 }, async () => {
  const counting = `require("node:fs").appendFileSync(process.env.STARTS, "x");`;
  const directory = await temporaryFiles({ ...PROJECT, "server.js": counting + PROJECT["server.js"] });
  const starts = join(await temporaryFiles({ starts: "" }), "starts");
  const words = ["--env", `STARTS=${starts}`, "--allow", starts, "--record-command", "sleep 20; node client.mjs"];
  const { code, stdout, stderr } = await idemproof([...INIT, ...words], { directory });
  expect([code, await readFile(starts, "utf8")], stderr).toEqual([0, "x"]);
  expect(stdout).toMatch(/leaves the snapshot of the routes to the first run.*--quick --update-routes/s);
});

test.each([
  ["fails", "curl -s $IDEMPROOF_URL; exit 7", "ended with exit code 7, expected 0"],
  ["hangs", "sleep 100", "hangs"],
  ["sends nothing", "true", "sent no requests"],
])("a test that %s ends init with its output, and the file stays", async (_, end, message) => {
  const text = `name: shop
start: { command: node server.js, env: { PORT: "\${port}", DATABASE_URL: "" }, ready: GET / }
journeys: { smoke: { command: "echo $((6 * 7)) apples; ${end}", timeoutMs: ${message === "hangs" ? 1500 : 60000} } }`;
  const directory = await temporaryFiles({ ...PROJECT, "target.yaml": text });
  const { code, stderr } = await idemproof([...INIT, "target.yaml"], { directory });
  expect([code, await readFile(join(directory, "target.yaml"), "utf8")], stderr).toEqual([2, text]);
  expect(stderr).toMatch(new RegExp(`${message}.*42 apples`, "s"));
});

test("a start that lacks a table is not repeated without hooks or proxies", async () => {
  const server = `console.log("it starts"); throw new Error('relation "orders" does not exist');`;
  const directory = await temporaryFiles({ ...PROJECT, "server.js": server });
  const { code, stderr } = await idemproof([...INIT, "--run", "--record-command", "node client.mjs"], { directory });
  expect([code, stderr.match(/starting PostgreSQL/g)?.length], stderr).toEqual([2, 1]);
  expect(stderr).toContain("Create the schema in start.migrate");
  const logs = join(directory, "reports/latest/logs");
  const [log = ""] = (await readdir(logs, { recursive: true })).filter((name) => name.endsWith("replica-0.log"));
  expect((await readFile(join(logs, log), "utf8")).match(/^it starts/gm)).toHaveLength(1);
});

test("a test that fails right after a guessed response gets the call and the key to edit", async () => {
  const directory = await temporaryFiles(PROJECT);
  const args = [...INIT, "--env", "DATABASE_URL=", "--record-command"];
  const after = async (end: string) => (await idemproof([...args, `node client.mjs; ${end}`], { directory })).stderr;
  expect(await after("exit 1")).toMatch(/had called POST \/mails at provider, .* dependencies\.provider\.respond/);
  expect(await after("curl -s -d a $IDEMPROOF_URL; exit 1")).toMatch(/expected 0\. Before that, POST \/ got 401\n/);
});

test("a service that has a driver for SQL and uses only Redis is surveyed step by step", {
  tags: ["linux", "redis"],
}, async () => {
  const directory = await temporaryFiles({
    "package.json": '{ "dependencies": { "pg": "8" } }',
    "server.js": `
if (process.argv[2] === "sql") require("pg");
const redis = require("node:net").connect(new URL(process.env.REDIS_URL).port, "127.0.0.1");
require("node:http").createServer(({ method }, response) => {
  if (method === "GET") return response.end();
  redis.once("data", () => response.end("{}")).write("*2\\r\\n$4\\r\\nINCR\\r\\n$6\\r\\norders\\r\\n");
}).listen(process.env.PORT, "127.0.0.1");`,
  });
  const start = ["--start", "node server.js", "--env", "REDIS_URL=${redis}", "--ready", "GET /"];
  // The command fails if target.yaml already names the routes snapshot, because init may still be interrupted then.
  const command = `curl -s -d a $IDEMPROOF_URL && ! grep -s 'routes[.]yaml' ${directory}/target.yaml`;
  const { code, stdout, stderr } = await idemproof(
    ["init", "--yes", "--verbose", ...start, "--record-command", command],
    { directory },
  );
  expect(code, stderr).toBe(0);
  expect(stderr).toContain("1 request recorded");
  expect(stdout).toContain("what a repeat does on 1 route");
  expect(await readFile(join(directory, "target.yaml"), "utf8")).not.toContain("postgres");
});

test("init gets past a rate limit that its probes spend, and a hang whose cause is only in the log", async () => {
  const server = `let count = 0;
const name = ["GUARD", "SECRET"].join("_");
require("node:http").createServer(async ({ method }, response) => {
  if (method === "GET") return response.writeHead(++count > 10 ? 429 : 404).end();
  if (count > 10) return response.writeHead(429).end();
  if (!process.env[name]) return console.error("Error: please set " + name);
  await fetch(process.env.PROVIDER_URL + "/mails", { method: "POST" });
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;
  const directory = await temporaryFiles({ ...PROJECT, "server.js": server });
  const { code, stderr } = await idemproof([...INIT, "--env", "DATABASE_URL=", "--record-command", "node client.mjs"], {
    directory,
  });
  expect([code, stderr.match(/(?<=so init tries ).*/g)], stderr).toEqual([
    0,
    ["no search for a health check", "GUARD_SECRET"],
  ]);
  expect(stderr).toContain("POST /hooks got no response");
});
