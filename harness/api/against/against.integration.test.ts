// @module-tag git
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

/** `cash` is broken: it ignores its key. `card` and the fees are correct. A note has no key, and raises a question. */
const SERVER = `const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB }).on("error", () => {});
const add = (table, key) => pool.query("insert into " + table + " values ($1, 5) on conflict do nothing", [key]);
const routes = {
  "GET /health": async () => {},
  "POST /tips": async (key, { by }) => {
    if (by === "cash") await pool.query("insert into tips (key, amount) values ($1, 4)", [key + Math.random()]);
    else await add("tips", key);
  },
  "POST /fees": async (key) => add("fees", key),
  "POST /dues": async () => add("dues", crypto.randomUUID()),
};
pool.query("create table if not exists tips (key text unique, amount int); create table if not exists fees (like tips including all); create table if not exists dues (like tips including all)").then(() =>
  require("node:http").createServer(async (request, response) => {
    const body = JSON.parse((await request.toArray()).join("") || "{}");
    const status = await (async () => routes[request.method + " " + request.url](request.headers["idempotency-key"], body))().then(() => 200, () => 503);
    response.writeHead(status, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const smokeOf = (...requests: string[]) => `const post = async (path, body, key = crypto.randomUUID()) => {
  const headers = { "content-type": "application/json", ...(key && { "idempotency-key": key }) };
  const response = await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(path);
};
${requests.map((one) => `await post(${one});`).join("\n")}`;
const [CASH, CARD, FEE, DUE] = ['"/tips", { by: "cash" }', '"/tips", { by: "card" }', '"/fees", {}', '"/dues", {}, ""'];

const targetOf = (start = "command: exec node server.cjs", journey = "") => `name: tips
start: { ${start}, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /health, replicas: 1, sandbox: true }
journeys: { smoke: { command: node smoke.mjs${journey} } }\n`;

const harmless = (text = SERVER) =>
  text.replace("async (key, { by }) => {", "$& by = by.trim();").replace('add("dues"', 'await add("dues"');
const brokenFees = (text = SERVER) => text.replace('add("fees", key)', 'add("fees", key + Math.random())');

async function repository(files: Record<string, string> = {}) {
  const directory = await temporaryFiles({
    ".gitignore": "reports\n.idemproof\ndist\nnode_modules\n",
    "server.cjs": SERVER,
    "smoke.mjs": smokeOf(CASH, FEE),
    "target.yaml": targetOf(),
    ...files,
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
  git("init", "-b", "main");
  git("add", "-A");
  git("commit", "-m", "base");
  const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--against", "main"];
  const run = (...flags: string[]) => idemproof([...words, ...flags], { directory });
  const report = (file: string) => readFileSync(join(directory, "reports/latest", file), "utf8");
  const hasBuiltBase = () => existsSync(join(directory, "reports/latest/logs/base"));
  return { directory, git, write, words, run, report, hasBuiltBase };
}

function gitFilesIn(directory: string): readonly string[] {
  const names = readdirSync(join(directory, ".git"), { recursive: true, encoding: "utf8" });
  return names.map((name) => `${name} ${statSync(join(directory, ".git", name)).mtimeMs}`);
}

test("an old failure and an old question do not block, and nothing of the user's changes", async () => {
  const { write, git, run, report, directory } = await repository({ "smoke.mjs": smokeOf(CASH, DUE) });
  write("server.cjs", harmless());
  write("staged.md", "a");
  git("add", "staged.md");
  const before = gitFilesIn(directory);
  const result = await run();
  const stdout = expect.stringMatching(
    /^old: POST \/tips: .* a repeat.*\nold: a repeat of POST \/dues runs again[\s\S]*^PASS .* with old failures/m,
  );
  expect(result).toMatchObject({ code: 0, stdout });
  expect(result.stdout + result.stderr).not.toMatch(/^(failed|question|✗)|inconclusive/m);
  expect(await idemproof(["check", "reports/latest"], { directory })).toMatchObject({ code: 0, stdout });
  for (const file of ["report.md", "report.html"]) expect(report(file)).toMatch(/old: POST \/tips/i);
  expect(report("junit.xml")).not.toContain("<failure");
  expect(JSON.parse(report("summary.json"))).toMatchObject({
    passed: true,
    findings: [{ state: "known" }],
    questions: [],
    against: { questions: [{ name: "POST /dues" }] },
  });
  expect(gitFilesIn(directory)).toEqual(before);
  expect(readFileSync(join(directory, "server.cjs"), "utf8")).toBe(harmless());
});

test("a new failure beside an old one fails", async () => {
  const { write, run } = await repository();
  write("server.cjs", harmless(brokenFees()));
  const stdout = expect.stringMatching(/^new: POST \/fees.*\nold: POST \/tips[\s\S]*^✗ POST \/fees/m);
  expect(await run()).toMatchObject({ code: 1, stdout });
});

test("a failure in the first pass gets no further trials, and blocks only if it is new", async () => {
  const { write, directory, report } = await repository({
    "server.cjs": SERVER.replace('add("fees", key)', 'add("fees", key + eval(require("./salt.json")))'),
    "salt.json": '"1"',
  });
  const run = () => idemproof(["run", "target.yaml", "--quick", "--against", "main"], { directory });
  write("salt.json", '"2"');
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^old: POST \/tips/m) });
  const { cells } = JSON.parse(report("report.json")).routes.find(
    (one: { route: string }) => one.route === "POST /tips",
  );
  expect(cells.find((one: { situation: string }) => one.situation === "crash")).toMatchObject({
    state: "limit",
    reason: expect.stringContaining("its code is unchanged"),
  });
  write("salt.json", '"Math.random()"');
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringMatching(/^new: POST \/fees/m) });
});

test("a second defect on a route fails, although the old one has the same trial and table", async () => {
  const { write, run } = await repository({ "smoke.mjs": smokeOf(CASH, CARD) });
  write("server.cjs", SERVER.replace('add("tips", key)', 'add("tips", key + Math.random())'));
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringMatching(/^new: POST \/tips/m) });
});

test("a column that only some bursts double on the base is old", async () => {
  // The counter stands for chance. It decides whether a race doubles `sold` too.
  const serverOf = (luckyRace: number) =>
    SERVER.replace(
      /"POST \/fees".*/,
      `"POST /fees": async (key) => {
        if ((await pool.query("select from fees where key = $1", [key])).rowCount > 0) return;
        await new Promise((resolve) => setTimeout(resolve, 300));
        const isFirst = (await add("fees", key)).rowCount > 0;
        const sold = isFirst || (globalThis.races = (globalThis.races ?? 0) + 1) >= ${luckyRace} ? 3 : 0;
        await pool.query("update stock set taken = taken + 2, sold = sold + $1::int", [sold]);
      },`,
    ).replace(
      "create table",
      "create table if not exists stock (id int primary key, taken int, sold int); insert into stock values (1, 100, 100) on conflict do nothing; $&",
    );
  const { write, run } = await repository({ "server.cjs": serverOf(4), "smoke.mjs": smokeOf(FEE) });
  write("server.cjs", serverOf(1));
  const stdout = expect.stringMatching(/^old: POST \/fees/m);
  expect(await run("--only", "duplicates-at-once")).toMatchObject({ code: 0, stdout });
});

test("a run without a finding does not build the base", async () => {
  const { write, run, hasBuiltBase } = await repository({ "smoke.mjs": smokeOf(FEE) });
  write("server.cjs", SERVER.replace('add("fees", key)', 'await add("fees", key)'));
  expect([(await run()).code, hasBuiltBase()]).toEqual([0, false]);
});

test("a finding is inconclusive if the base does not start, and the output says why", async () => {
  const { write, run, report } = await repository({ "server.cjs": `${SERVER}}` });
  write("server.cjs", SERVER);
  expect(await run()).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/^not compared: the base does not start/m),
  });
  expect(report("junit.xml")).not.toContain("<failure");
});

test("the base never runs what was built from the branch", async () => {
  const { write, run } = await repository({
    "target.yaml": targetOf("command: exec node dist/server.cjs"),
    "smoke.mjs": smokeOf(FEE),
  });
  for (const file of ["server.cjs", "dist/server.cjs"]) write(file, brokenFees());
  expect(await run()).toMatchObject({ code: 3, stdout: expect.stringContaining("the base does not start") });
});

test("the base is built with the packages of the branch, in a sandbox that protects them", async () => {
  const install = `echo built >> node_modules/tool/log || true; mkdir -p dist && cat node_modules/tool/head server.cjs > dist/server.cjs`;
  const { write, run, directory } = await repository({
    "target.yaml": targetOf(`install: "${install}", command: exec node dist/server.cjs`),
  });
  write("node_modules/tool/head", ";");
  write("server.cjs", harmless(brokenFees()));
  expect(await run()).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^new: POST \/fees.*\nold: POST \/tips/m),
  });
  expect(readFileSync(join(directory, "node_modules/tool/log"), "utf8")).toBe("built\n");
});

test("after a change of the lock file, the base installs its own packages", async () => {
  const install = "test -d node_modules || (mkdir -p node_modules/keys && cp deps.lock node_modules/keys/index.js)";
  const { write, run } = await repository({
    "target.yaml": targetOf(`install: "${install}", command: exec node server.cjs`),
    "server.cjs": SERVER.replace('add("fees", key)', 'add("fees", require("keys")(key))'),
    "deps.lock": "module.exports = (key) => key;",
    "smoke.mjs": smokeOf(FEE),
  });
  write("deps.lock", "module.exports = (key) => key + Math.random();");
  const { code, stdout } = await run();
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^new: POST \/fees/m)]);
  expect(stdout).not.toMatch(/^not compared/m);
});

test("a base that lacks a route of the new test runs its own", async () => {
  const { write, run } = await repository({
    "server.cjs": SERVER.replace(/.*POST \/fees.*\n/, ""),
    "smoke.mjs": smokeOf(CASH),
  });
  write("server.cjs", harmless(brokenFees()));
  write("smoke.mjs", smokeOf(FEE, CASH));
  const lines = /^new: POST \/fees.*\nold: POST \/tips.*\nnote: the base ran its own test/m;
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringMatching(lines) });
});

test.each([
  ["a variable of the target file", "target.yaml", targetOf("command: KEYED=no exec node server.cjs")],
  ["a file that the test imports too", "spec/api.cjs", 'exports.keyed = "no";'],
])("the base does not get the change of %s", async (_, file, text) => {
  const keyed = '(process.env.KEYED ?? require("./spec/api.cjs").keyed) === "no" ? crypto.randomUUID() : key';
  const { write, run } = await repository({
    "server.cjs": SERVER.replace('add("fees", key)', `add("fees", ${keyed})`),
    "spec/api.cjs": 'exports.keyed = "yes";',
    "smoke.mjs": `import "./spec/api.cjs";\n${smokeOf(FEE)}`,
  });
  write(file, text);
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringMatching(/^✗ POST \/fees/m) });
});

test("the pull request that adds the gate passes with the old defects", async () => {
  const { write, git, run } = await repository();
  git("rm", "--cached", "target.yaml", "smoke.mjs");
  git("commit", "-m", "without the gate");
  write("server.cjs", harmless());
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^old: POST \/tips/m) });
});

test("the base runs a test that Git ignores", async () => {
  const { write, run } = await repository({ ".gitignore": "reports\n.idemproof\nsmoke.mjs\n" });
  write("server.cjs", harmless());
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^old: POST \/tips/m) });
});

test("a table that equal requests write differently does not block, if that is so on the base too", async () => {
  const noisy = SERVER.replace("create table", "create table if not exists hints (word text); $&").replace(
    'add("fees", key)',
    `add("fees", key).then(() => pool.query("insert into hints select 'a' from generate_series(0, (random() * 200)::int)"))`,
  );
  const { write, run } = await repository({ "server.cjs": noisy, "smoke.mjs": smokeOf(FEE) });
  write("server.cjs", noisy.replace('add("fees", key)', 'add("fees", key.trim())'));
  const stdout = expect.stringContaining("as on the base, equal requests write some tables or keys differently");
  expect(await run()).toMatchObject({ code: 0, stdout });
});

test.each([
  ["lacks the route", { "smoke.routes.yaml": "logs: []\n" }],
  ["is missing", {}],
])("if the snapshot %s, the base shows what its repeat did", async (_, files) => {
  const safe = SERVER.replace('add("dues", crypto.randomUUID())', 'add("dues", "one")');
  const target = targetOf(undefined, ", snapshot: smoke.routes.yaml");
  const { write, run } = await repository({
    ...files,
    "server.cjs": safe,
    "smoke.mjs": smokeOf(DUE),
    "target.yaml": target,
  });
  write("server.cjs", harmless(safe));
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringContaining("--update-routes") });
  write("server.cjs", SERVER);
  expect(await run()).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("POST /dues: was safe, now runs again"),
  });
});

test("a snapshot that lacks a repair does not let the branch undo it", async () => {
  const safe = SERVER.replace('add("dues", crypto.randomUUID())', 'add("dues", "one")');
  const { write, run } = await repository({
    "server.cjs": safe,
    "smoke.mjs": smokeOf(DUE),
    "smoke.routes.yaml": "POST /dues: accepted\nlogs: []\n",
  });
  write("server.cjs", SERVER);
  const stdout = expect.stringContaining("POST /dues: was safe, now runs again");
  expect(await run()).toMatchObject({ code: 1, stdout });
});

test("a guard that loses a race is a question, and its `accept` command lets the next run pass", async () => {
  const { write, directory } = await repository({ "smoke.mjs": smokeOf(DUE) });
  const run = () =>
    idemproof(["run", "target.yaml", "--quick", "--only", "duplicates-at-once", "--against", "main"], { directory });
  write("server.cjs", SERVER.replace('add("dues"', '(await pool.query("select * from dues")).rowCount || $&'));
  const { code, stdout } = await run();
  expect([code, stdout]).toEqual([3, expect.stringMatching(/^question: the repair of POST \/dues is incomplete/m)]);
  const [, words = ""] = / (accept \d+ \w+)$/m.exec(stdout) ?? [];
  expect(await idemproof(words.split(" "), { directory })).toMatchObject({ code: 0 });
  expect(await run()).toMatchObject({ code: 0 });
});

test("Ctrl-C while the base runs gives no pass, and leaves no folder and no process", async () => {
  const temporary = await temporaryFiles({});
  const { write, words, directory, report } = await repository({
    "server.cjs": `console.log("pid", process.pid); setInterval(() => {}, 1000);`,
  });
  write("server.cjs", SERVER);
  const main = join(import.meta.dirname, "../../cli/main.js");
  const child = spawn(process.execPath, [main, ...words], {
    cwd: directory,
    env: { ...process.env, TMPDIR: temporary },
    stdio: "ignore",
  });
  const logs = join(directory, "reports/latest/logs/base/logs");
  const logged = () => readdirSync(logs, { recursive: true, encoding: "utf8" }).filter((one) => one.endsWith(".log"));
  const pidOf = () =>
    /pid (\d+)/.exec(
      logged()
        .map((one) => readFileSync(join(logs, one), "utf8"))
        .join(),
    )?.[1];
  await expect.poll(pidOf, { timeout: 90_000 }).toBeDefined();
  child.kill("SIGINT");
  expect(await once(child, "exit")).toEqual([130, null]);
  expect(JSON.parse(report("summary.json"))).toMatchObject({
    passed: false,
    against: { gaps: [expect.stringContaining("interrupted")] },
  });
  await expect.poll(() => readdirSync(temporary), { timeout: 10_000 }).toEqual([]);
  expect(() => process.kill(Number(pidOf()), 0)).toThrow("ESRCH");
});

test.each([["--since", "main"], ["--keep"], ["--shard", "1/2", "--seed", "1"]])(
  "--against refuses %s",
  async (...flags) => {
    const { run } = await repository();
    expect(await run(...flags)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`--against does not work with ${flags[0]}`),
    });
  },
);
