// @module-tag git
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

/** Both routes ignore their keys. */
const SERVER = `const { writeFileSync } = require("node:fs");
const add = (kind) => writeFileSync([process.env.DATA, kind, crypto.randomUUID()].join("/"), String(require("amount")));
const routes = {
  "GET /health": async () => {},
  "POST /tips": async () => add("tips"),
  "POST /fees": async () => add("fees"),
};
require("node:http").createServer(async (request, response) => {
  await request.toArray();
  const status = await routes[request.method + " " + request.url]().then(() => 200, () => 503);
  response.writeHead(status, { "content-type": "application/json" }).end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;
const MIGRATE = `require("amount");
const { mkdirSync, readFileSync, writeFileSync } = require("node:fs");
writeFileSync("generated.txt", "made");
for (const kind of JSON.parse(readFileSync("schema.json", "utf8"))) mkdirSync(process.env.DATA + "/" + kind);
setTimeout(() => {}, 2000);`;
const SMOKE = `for (const path of ["/tips", "/fees"]) {
  const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
  if (!(await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body: "{}" })).ok) process.exit(1);
}`;
const TARGET = `name: tips
start:
  install: mkdir -p dist && cp server.cjs dist/
  migrate: node migrate.cjs
  command: cat generated.txt && exec node dist/server.cjs
  env: { PORT: "\${port}", DATA: "\${scratch}" }
  ready: GET /health
  replicas: 1
journeys: { smoke: { command: node smoke.mjs } }\n`;
const SCHEMA = '["tips", "fees"]';

test("a pull request builds, migrates, and starts its base only as often as its inputs change", async () => {
  const directory = await temporaryFiles({
    ".gitignore": "reports\n.idemproof\ndist\nnode_modules\n",
    "server.cjs": SERVER,
    "migrate.cjs": MIGRATE,
    "schema.json": SCHEMA,
    "smoke.mjs": SMOKE,
    "target.yaml": TARGET,
  });
  const git = (...words: string[]) =>
    execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", ...words], {
      cwd: directory,
      stdio: "pipe",
    });
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  };
  /** Each push gets a fresh install, as in CI. */
  const push = async (server: string, route: string, amount = 5) => {
    for (const name of ["node_modules", "dist", "reports"])
      rmSync(join(directory, name), { recursive: true, force: true });
    write("node_modules/amount/index.js", `module.exports = ${amount};`);
    write("server.cjs", server);
    const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--against", "main", "--verbose"];
    const { code, stdout, stderr } = await idemproof([...words, "--route", route], { directory });
    expect([code, stdout], stderr).toEqual([0, expect.stringMatching(new RegExp(`^old: POST ${route}`, "m"))]);
    return stdout + stderr;
  };
  const edited = (word: string) => SERVER.replaceAll("async () => add(", `async (${word}) => add(`);
  git("init", "-b", "main");
  git("add", "-A");
  git("commit", "-m", "base");

  const first = await push(edited("one"), "/tips");
  expect(first).toMatch(/base: running start\.install[\s\S]*base: the migration is reused/);
  const reports = readdirSync(join(directory, "reports"), { recursive: true, encoding: "utf8" });
  expect(reports.filter((name) => name.endsWith("junit.xml"))).toEqual(["latest/junit.xml"]);

  const second = await push(edited("two"), "/tips");
  expect(second).not.toMatch(/starting the merge base|base: (running|starting)/);
  expect(readFileSync(join(directory, "reports/latest/summary.json"), "utf8")).toContain("was not started");

  write("schema.json", `${SCHEMA}\n`);
  const third = await push(edited("three"), "/fees");
  expect(third).toContain("the migration runs again, because schema.json has changed. With start.migrate.inputs");
  expect(third).toMatch(/needs further trials[\s\S]*base: its build is reused[\s\S]*base: the migration is reused/);

  const fourth = await push(edited("three"), "/fees", 6);
  expect(fourth).toMatch(/because node_modules\/amount changed[\s\S]*base: running start\.install/);
});
