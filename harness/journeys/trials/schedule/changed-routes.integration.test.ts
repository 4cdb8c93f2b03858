// @module-tag git
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeFiles } from "../../../dev/mutants/project-folder.ts";
import { commitAll } from "../../../dev/mutants/since/score-since.ts";
import { idemproof, MAIN } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

const CLAIM = "insert into claims values ($1) on conflict do nothing";
/** The handlers of `POST /fees`. No test changes this route, so the changed code never selects it. */
const FEES = {
  correct: `pool.query("with claim as (${CLAIM} returning key) insert into fees select key, 7 from claim", [key])`,
  ignoresKey: `pool.query("insert into fees values ($1, 7)", [key])`,
  commitsApart: `(await pool.query("${CLAIM}", [key])).rowCount && pool.query("insert into fees values ($1, 7)", [key])`,
  checksFirst: `(await pool.query("select from fees where key = $1", [key])).rowCount || pool.query("insert into fees values ($1, 7)", [key])`,
  remembers: `(globalThis.seen ??= new Set()).size === seen.add(key).size || pool.query("insert into fees values ($1, 7)", [key])`,
  losesUpdate: `pool.query("with claim as (${CLAIM} returning key) update totals set amount = $2 from claim", [key, (await pool.query("select amount from totals")).rows[0].amount + 7])`,
  writesNothing: "null",
  hangsOnRepeat: `(await pool.query("${CLAIM}", [key])).rowCount || new Promise(() => {})`,
};

const serverWith = (
  fees: string,
) => `const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB }).on("error", () => {});
const routes = {
  "GET /health": async () => {},
  "POST /tips": (key) => pool.query("insert into tips values ($1, 5) on conflict do nothing", [key]),
  "POST /fees": async (key) => ${fees},
};
pool.query("create table if not exists tips (key text unique, amount int); create table if not exists fees (like tips); create table if not exists claims (key text unique); create table if not exists totals (id int primary key, amount int); insert into totals values (1, 100) on conflict do nothing").then(() =>
  require("node:http").createServer(async ({ method, url, headers }, response) => {
    const status = await (async () => routes[method + " " + url](headers["idempotency-key"]))().then(() => 200, () => 503);
    response.writeHead(status, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const RUN = ["run", "target.yaml", "--quick", "--no-minimise", "--seed", "1"];
const REPEATS = ["--only", "retry-after-answer"];
const FIRST_PASS = ["--only", "each-write-refused,orders-of-equal-requests"];

interface Options {
  readonly snapshot?: string;
  /** Whether the test sends `POST /fees` without a key. */
  readonly isKeyless?: boolean;
  readonly environments?: number;
}

async function repository(fees: keyof typeof FEES, { snapshot, isKeyless = false, environments = 1 }: Options = {}) {
  const server = serverWith(FEES[fees]);
  const directory = await temporaryFiles({
    "server.cjs": server,
    "package-lock.json": "{}",
    "smoke.mjs": `for (const [path, isKeyless] of [["/tips", false], ["/fees", ${isKeyless}]])
  await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers: isKeyless ? {} : { "idempotency-key": crypto.randomUUID() } });`,
    "target.yaml": `name: tips
start: { command: exec node server.cjs, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /health, replicas: 1 }
journeys: { smoke: { command: node smoke.mjs, environments: ${environments}${snapshot ? ", snapshot: routes.yaml" : ""} } }\n`,
    ...(snapshot && { "routes.yaml": snapshot }),
  });
  commitAll(directory);
  const command = (...words: string[]) => idemproof(words, { directory });
  const summary = (folder = "latest") =>
    JSON.parse(readFileSync(join(directory, "reports", folder, "summary.json"), "utf8"));
  return {
    directory,
    command,
    summary,
    commit: () => commitAll(directory),
    changeTips: (amount = 6) => writeFiles(directory, { "server.cjs": server.replace("($1, 5)", `($1, ${amount})`) }),
    changeLockFile: () => writeFiles(directory, { "package-lock.json": '{ "lockfileVersion": 3 }' }),
    run: (...flags: string[]) => command(...RUN, "--since", "HEAD", ...flags),
  };
}

test("a failed repeat selects an unchanged route, also with --bail, but not if the failure is known", async () => {
  const { changeTips, run, command, commit, summary } = await repository("ignoresKey");
  changeTips();
  for (const flags of [["--bail"], []])
    expect(await run(...REPEATS, ...flags)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("selected POST /fees: its repeat fails"),
    });
  await command("accept", "all");
  commit();
  changeTips(8);
  const { code, stdout } = await run(...REPEATS);
  expect([code, summary().since.repeated], stdout).toEqual([0, ["POST /fees"]]);
  expect(stdout).not.toContain("fixed");
});

test.each([
  ["POST /fees: changes nothing", 1, "its repeat differs from the snapshot"],
  ["", 3, "its repeat is not in the snapshot"],
])("the snapshot line `%s` selects an unchanged route that runs again", async (line, code, reason) => {
  const snapshot = `POST /tips: same response\n${line}\n`;
  const { changeTips, run } = await repository("ignoresKey", { snapshot, isKeyless: true });
  changeTips();
  const stdout = expect.stringContaining(`selected POST /fees: ${reason}`);
  expect(await run(...REPEATS)).toMatchObject({ code, stdout });
});

test("an unchanged route that runs again as in the snapshot has no row, and raises no question", async () => {
  const snapshot = "POST /tips: same response\nPOST /fees: runs again\n";
  const { changeTips, run, summary } = await repository("ignoresKey", { snapshot, isKeyless: true });
  changeTips();
  const { code, stdout } = await run(...REPEATS);
  expect([code, summary().since.repeated], stdout).toEqual([0, ["POST /fees"]]);
  expect(stdout).toMatch(/^PASS {2}1 route/m);
});

test("an unchanged route that needs a restart for each play gets its repeat, and is no obstacle", async () => {
  const { changeTips, run, summary } = await repository("remembers");
  changeTips();
  const { code, stdout } = await run(...REPEATS);
  expect([code, summary().since.repeated], stdout).toEqual([0, ["POST /fees"]]);
});

test("an unchanged route of the snapshot that no longer writes is inconclusive", async () => {
  const snapshot = "POST /tips: same response\nPOST /fees: same response\n";
  const { changeTips, run } = await repository("writesNothing", { snapshot });
  changeTips();
  expect(await run(...REPEATS)).toMatchObject({ code: 3, stdout: expect.stringContaining("the snapshot has it") });
});

test("a change that is tied to a route gives the others no first pass", async () => {
  const { changeTips, run } = await repository("commitsApart");
  changeTips();
  expect(await run(...FIRST_PASS)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("so tested only with a repeat"),
  });
});

test("a repeat that Ctrl-C cuts short is no pass", async () => {
  const { directory, changeTips, command } = await repository("hangsOnRepeat");
  changeTips();
  const child = spawn(process.execPath, [MAIN, ...RUN, ...REPEATS, "--since", "HEAD"], {
    cwd: directory,
    stdio: "ignore",
  });
  onTestFinished(() => void child.kill());
  const history = () => readFileSync(join(directory, "reports/latest/history.ndjson"), "utf8");
  await expect.poll(history, { timeout: 60_000, interval: 200 }).toMatch(/"selected".*"invoked"[^\n]*\/fees/s);
  child.kill("SIGINT");
  await once(child, "close");
  expect(await command("check", "reports/latest")).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("the run ended before the repeat of 1 unchanged route"),
  });
});

test("correct routes that got the first pass earn no tick, and exit with 0", async () => {
  const { changeLockFile, run } = await repository("correct");
  changeLockFile();
  const { code, stdout } = await run();
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/the first pass: package-lock.json.*\nSKIP .* 2 routes got only the first pass\n$/);
  expect((await run(...REPEATS)).stdout).toContain("2 routes got only a part of the first pass");
});

test.each(["commitsApart", "checksFirst"] as const)(
  "the first pass selects a route that %s, and --resume keeps that",
  async (fees) => {
    const { changeLockFile, run, summary } = await repository(fees, { environments: 2 });
    changeLockFile();
    for (const flags of [[], ["--resume"]]) {
      const { code, stdout } = await run(...FIRST_PASS, ...flags);
      expect(code, stdout).toBe(1);
      expect(summary().since).toMatchObject({
        changed: [{ route: "POST /fees", reasons: ["it fails the first pass"] }],
        unchanged: ["POST /tips"],
        repeated: ["POST /tips"],
      });
    }
  },
);

test("the first pass finds a lost update behind a key", async () => {
  const { changeLockFile, run, summary } = await repository("losesUpdate");
  changeLockFile();
  const { code, stdout } = await run("--only", "race");
  expect(code, stdout).toBe(1);
  expect(summary().since).toMatchObject({ changed: [{ route: "POST /fees", reasons: ["it fails the first pass"] }] });
});

test("merge accepts shards whose first passes have selected different routes", async () => {
  const { changeLockFile, run, command, summary } = await repository("commitsApart");
  changeLockFile();
  for (const index of [1, 2]) await run(...FIRST_PASS, "--shard", `${index}/2`, "--report-dir", `reports/${index}`);
  const { code, stdout } = await command("merge", "reports/1", "reports/2");
  expect(code, stdout).toBe(1);
  expect(stdout).not.toContain("no shard tested");
  expect(summary("merged").since).toMatchObject({ changed: [{ route: "POST /fees" }], repeated: ["POST /tips"] });
});
