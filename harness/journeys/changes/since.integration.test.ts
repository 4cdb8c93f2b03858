// @module-tag git
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { changesSince } from "./git-changes.ts";

const SERVER = `const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB }).on("error", () => {});
const routes = {
  "GET /health": async () => {},
  "POST /tips": (key) => pool.query("insert into tips values ($1, 5) on conflict do nothing", [key]),
  "POST /fees": (key) => pool.query("insert into fees values ($1, 7) on conflict do nothing", [key]),
  "POST /gifts": async () => "gift",
};
pool.query("create table if not exists tips (key text unique, amount int); create table if not exists fees (like tips including all)").then(() =>
  require("node:http").createServer(async ({ method, url, headers }, response) => {
    const status = await (async () => routes[method + " " + url](headers["idempotency-key"]))().then(() => 200, () => 503);
    response.writeHead(status, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const FILES = {
  "server.cjs": SERVER,
  "smoke.mjs": `for (const path of ["/tips", "/fees"]) await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
  "target.yaml": `name: tips
start: { command: exec node server.cjs, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /health, replicas: 1 }
journeys: { smoke: { command: node smoke.mjs, routes: { POST /tips: once } } }\n`,
};

async function repository() {
  const directory = await temporaryFiles(FILES);
  const git = (...words: string[]) =>
    execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", ...words], {
      cwd: directory,
      stdio: "pipe",
    });
  const write = (file: string, text: string) => writeFileSync(join(directory, file), text);
  const commit = () => git("add", "-A") && git("commit", "-m", "step");
  git("init", "-b", "main");
  commit();
  const run = (only = "retry-after-answer", ...flags: string[]) =>
    idemproof(["run", "target.yaml", "--quick", "--no-minimise", "--only", only, "--since", "main", ...flags], {
      directory,
    });
  const report = (file: string) => readFileSync(join(directory, "reports/latest", file), "utf8");
  return { directory, git, write, commit, run, report };
}

test("a broken handler fails, and each report says that the other route is unchanged", async () => {
  const { write, run, report } = await repository();
  write("server.cjs", SERVER.replace("($1, 5)", "($1 || random(), 5)"));
  const { code, stdout } = await run();
  expect(code, stdout).toBe(1);
  expect(stdout).toMatch(
    /^unchanged since main \(\w+\), so tested only with a repeat: POST \/fees\nselected POST \/tips: server.cjs:4/m,
  );
  expect(stdout).not.toContain("✓ POST /fees");
  expect(JSON.parse(report("summary.json")).since.unchanged).toEqual(["POST /fees"]);
  for (const file of ["report.md", "report.html", "junit.xml"])
    expect(report(file)).toContain("so tested only with a repeat");
});

test("a correct change of a handler passes", async () => {
  const { write, run } = await repository();
  write("server.cjs", SERVER.replace("($1, 5)", "($1, 6)"));
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^PASS {2}1 route/m) });
});

test("a change that no route runs is named, and gives no pass", async () => {
  const { write, run, directory, report } = await repository();
  write("unused.cjs", "exports.gift = 1;");
  const result = { code: 0, stdout: expect.stringMatching(/in no writing route of the test: unused.cjs.*\nSKIP /) };
  expect(await run()).toMatchObject(result);
  expect(await idemproof(["check", "reports/latest"], { directory })).toMatchObject(result);
  write("reports/latest/history.ndjson", report("history.ndjson").replace(/("type":"selected".*\n)[\s\S]*/, "$1"));
  const cut = await idemproof(["check", "reports/latest"], { directory });
  expect(cut).toMatchObject({ code: 3, stdout: expect.not.stringContaining("SKIP") });
});

test("a new write that never runs is a question in each report, until its line accepts it", async () => {
  const { write, run, report, directory } = await repository();
  write("server.cjs", SERVER.replace('"gift"', `pool.query("insert into fees values ('gift', 1)")`));
  const asked = { code: 3, stdout: expect.stringMatching(/^question: server.cjs:6 \(POST \/gifts\) has new/m) };
  expect(await run()).toMatchObject(asked);
  expect(await idemproof(["check", "reports/latest"], { directory })).toMatchObject(asked);
  for (const file of ["report.md", "report.html", "junit.xml"])
    expect(report(file)).toContain("has new code that never ran");
  const { questions, since } = JSON.parse(report("summary.json"));
  expect(since.unrunWrites).toMatchObject([{ file: "server.cjs", line: 6, effect: "writes fees" }]);
  write("target.yaml", `${FILES["target.yaml"]}${questions[0].answers[0].line}\n`);
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringContaining("accepted as untested: server.cjs:6") });
});

test("a new write that only a trial reaches raises no question, also after --resume and in shards", async () => {
  const { write, run, directory, report } = await repository();
  const undo = `.catch(async (error) => {
    await pool.query("delete from fees where key = ''");
    if (error.isGift) await pool.query("delete from tips where key = ''");
    throw error; })`;
  write("server.cjs", SERVER.replace('5) on conflict do nothing", [key])', `$&${undo}`));
  const asked = () => JSON.parse(report("summary.json")).since.unrunWrites.map(({ line }: { line: number }) => line);
  expect([(await run("each-write-refused")).code, asked()]).toEqual([3, [6]]);
  expect(await run("each-write-refused", "--resume")).toMatchObject({ stderr: expect.stringContaining("resuming") });
  expect(asked()).toEqual([6]);
  for (const shard of ["1", "2"])
    expect(
      (await run("each-write-refused", "--seed", "1", "--shard", `${shard}/2`, "--report-dir", `reports/${shard}`))
        .code,
    ).toBe(0);
  expect([(await idemproof(["merge", "reports/1", "reports/2"], { directory })).code, asked()]).toEqual([3, [6]]);
});

test("a promised route that stops writing is inconclusive", async () => {
  const { write, run } = await repository();
  write(
    "server.cjs",
    SERVER.replace(/insert into tips[^"]*/, () => "select $1::text"),
  );
  expect(await run()).toMatchObject({ code: 3, stdout: expect.stringContaining("POST /tips: its answer is `once`") });
});

test("a change of the README starts no service, also after an earlier run", async () => {
  const { write, run, directory } = await repository();
  write("README.md", "Tips.");
  for (const result of [await run(), await run()])
    expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/^SKIP .*no service was started/) });
  expect(existsSync(join(directory, "reports/latest/logs"))).toBe(false);
});

test("the changes start at the merge base, and a ref that is missing gets its fix", async () => {
  const { directory, git, write, commit } = await repository();
  git("branch", "work");
  write("later.js", "1");
  commit();
  git("checkout", "work");
  write("committed.js", "1");
  commit();
  write("né w.js", "1");
  write("smoke.mjs", "1");
  expect(changesSince("main", directory).changed).toEqual(["committed.js", "né w.js", "smoke.mjs"]);
  expect(() => changesSince("origin/next", directory)).toThrow("git fetch origin next:refs/remotes/origin/next");
  expect(() => changesSince("--output=x", directory)).toThrow("expected a branch or a commit");
  git("clone", "--depth=1", "--no-single-branch", `file://${directory}`, "shallow");
  expect(() => changesSince("main", join(directory, "shallow"))).toThrow("Use --since origin/main");
  expect(() => changesSince("origin/main", join(directory, "shallow"))).toThrow("git fetch --unshallow");
});
