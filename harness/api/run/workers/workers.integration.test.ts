// @module-tag git
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chmodSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, MAIN } from "../../../dev/testing/command.ts";
import { leftAfter, livingOf, TEST_RUN } from "../../../dev/testing/processes.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const POOL = `const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB }).on("error", () => {});`;

const MIGRATION = `${POOL}
console.log("has migrated");
pool.query("create table dues (key text unique, amount int); create table fees (like dues including all); create table tips (like dues including all)").then(() => pool.end());`;

/** Of three workers, the main process gets the dues, worker 2 the fees, and worker 3 the tips. */
const serverOf = (...broken: string[]) => `${POOL}
const add = (table, key) => pool.query("insert into " + table + " values ($1, 5) on conflict do nothing", [key]);
const routes = {
  "/health": async () => {},
${["dues", "fees", "tips"].map((name) => `  "/${name}": async (key) => add("${name}", key${broken.includes(name) ? " + Math.random()" : ""}),`).join("\n")}
};
require("node:http").createServer(async (request, response) => {
  await request.toArray();
  const status = await (async () => routes[request.url](request.headers["idempotency-key"]))().then(() => 200, () => 503);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify({ by: process.env.TOKEN }));
}).listen(process.env.PORT, "127.0.0.1", () => console.log(process.env.TOKEN));`;

const SMOKE = `for (const path of ["/tips", "/dues", "/fees"]) {
  const headers = { "idempotency-key": crypto.randomUUID() };
  if (!(await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers })).ok) throw new Error(path);
}`;

const TOKEN = "a-token-that-only-the-user-knows";
const RUN = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "retry-after-answer,duplicates-at-once"];

async function project(broken: string[] = [], journey = "") {
  const directory = await temporaryFiles({
    ".gitignore": "reports\n.idemproof\n",
    "migrate.cjs": MIGRATION,
    "server.cjs": serverOf(...broken),
    "smoke.mjs": SMOKE,
    "target.yaml": `name: club
start:
  { install: echo has installed, migrate: node migrate.cjs, command: exec node server.cjs, ready: GET /health,
    env: { PORT: "\${port}", DB: "\${postgres}", TOKEN: "\${env:CLUB_TOKEN}" }, replicas: 1, sandbox: true }
journeys: { smoke: { command: node smoke.mjs${journey} } }\n`,
  });
  const env = { CLUB_TOKEN: TOKEN };
  const run = (flags: string[], more = {}) => idemproof([...RUN, ...flags], { directory, env: { ...env, ...more } });
  const reports = join(directory, "reports", "latest");
  const read = (file: string) => readFileSync(join(reports, file), "utf8");
  const allFiles = () =>
    readdirSync(reports, { recursive: true, withFileTypes: true })
      .filter((one) => one.isFile())
      .map((one) => readFileSync(join(one.parentPath, one.name), "utf8"));
  return { directory, env, run, read, allFiles };
}

const cellsOf = (report: string) =>
  (JSON.parse(report) as Report).routes?.map(({ route, cells }) => [route, cells?.map(({ state }) => state)]);

/** Sends the signal to a process of a run, as soon as all workers have started their services. */
async function signalled({ directory, env }: Awaited<ReturnType<typeof project>>, to: string, signal: NodeJS.Signals) {
  const [mark, scratch] = [randomUUID(), await temporaryFiles({})];
  chmodSync(scratch, 0o755);
  const child = spawn(process.execPath, [MAIN, ...RUN, "--workers", "3"], {
    cwd: directory,
    env: { ...process.env, ...env, TMPDIR: scratch, [TEST_RUN]: mark },
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const closed = once(child, "close");
  const find = async (words: string) => (await livingOf(mark, scratch)).filter((one) => one.command.includes(words));
  await expect.poll(async () => (await find("node server.cjs")).length, { timeout: 120_000 }).toBeGreaterThan(2);
  const [target] = await find(to);
  process.kill(target?.pid ?? Number.NaN, signal);
  const [code] = await closed;
  return { code, output, left: await leftAfter(30_000, { mark, directory: scratch }) };
}

test("three workers give the scorecard of one, install and migrate once, and write no secret", async () => {
  const { directory, env, run, read, allFiles } = await project(["tips"]);
  const several = await run(["--workers", "3"], { IDEMPROOF_NO_MINIMISE: "" });
  expect(several.code, several.stderr).toBe(1);
  expect(several.stderr).toContain("3 workers share the routes");
  expect(read("history.ndjson")).toMatch(/worker-2-.*worker-3-|worker-3-.*worker-2-/s);
  const logs = allFiles().join("\n");
  expect(logs.match(/^.*has migrated$/gm)).toHaveLength(1);
  expect(logs.match(/^(?!.*echo).*has installed$/gm)).toHaveLength(1);
  expect(logs).not.toContain(TOKEN);
  expect(several.stdout).toMatch(/script +TEST_DATABASE=… node/);
  const cells = cellsOf(read("report.json"));
  expect(cells).toHaveLength(3);
  expect((await idemproof(["again"], { directory, env })).code).toBe(1);
  await run(["--workers", "1"]);
  expect(cellsOf(read("report.json"))).toEqual(cells);
});

test("--bail ends the run at the failure of a worker", async () => {
  const { run } = await project(["tips"]);
  const { code, stdout } = await run(["--workers", "3", "--bail"]);
  expect(stdout).toMatch(/✗ POST \/tips/);
  expect(stdout).toContain("--bail");
  expect(code).toBe(1);
});

test("a lost worker makes the run inconclusive, and --resume then finishes its routes", async () => {
  const club = await project();
  const { code, output, left } = await signalled(club, "worker-process.js 3", "SIGKILL");
  expect(output).toContain("worker 3 did not finish POST /tips");
  expect({ code, left }).toEqual({ code: 3, left: [] });
  const resumed = await club.run(["--resume", "--workers", "2"]);
  expect(resumed.stdout).toMatch(/^PASS +3 routes/m);
});

test.for([
  ["SIGINT", 130],
  ["SIGKILL", null],
] as const)("%s of the main process leaves nothing of any worker", async ([signal, code]) => {
  expect(await signalled(await project(), MAIN, signal)).toMatchObject({ code, left: [] });
});

test("with --against, a worker's new failure counts, and its old one does not", async () => {
  const { directory, run } = await project(["tips"]);
  for (const words of ["init -b main", "add -A", "-c user.name=a -c user.email=a@example.com commit -m base"])
    execFileSync("git", words.split(" "), { cwd: directory, stdio: "pipe" });
  const change = (...broken: string[]) =>
    writeFileSync(join(directory, "server.cjs"), serverOf(...broken).replace("[key]", "[key.trim()]"));
  change("tips");
  expect((await run(["--workers", "3", "--against", "main"])).code).toBe(0);
  change("tips", "fees");
  const { code, stdout, stderr } = await run(["--workers", "3", "--against", "main"]);
  expect(stderr).toContain("3 workers share the routes");
  expect(stdout.match(/^✗ POST \/\w+/gm)).toEqual(["✗ POST /fees"]);
  expect(code).toBe(1);
});

test("a service that must run only once gets one worker, and the run says why", async () => {
  const { run } = await project([], ", environments: 1");
  const { code, stderr } = await run(["--workers", "3"]);
  expect(stderr).toContain(
    "--workers is ignored, because the service runs only once: the journey has `environments: 1`",
  );
  expect(code).toBe(0);
});
