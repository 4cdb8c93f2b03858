import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { loadScenarios } from "../../api/scenarios.ts";
import { redirectWarnings } from "../../core/warning.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { sqlAt } from "../../service/stores/list.ts";
import { ask } from "../../service/stores/redis/faults.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { openEnvironments } from "./environments.ts";

/** These two scenarios need separate environments. */
const scenarios = (await loadScenarios()).filter(({ id }) => ["retry-after-answer", "holder-killed"].includes(id));
let folder = "";
let warnings: string[] = [];
let stop = new AbortController();

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-start-"));
  await mkdir(join(folder, "migrations"));
  await writeFile(join(folder, "migrations/1"), "one");
  vi.stubEnv("XDG_CACHE_HOME", join(folder, "cache"));
  warnings = [];
  stop = new AbortController();
  const redirect = redirectWarnings((text) => warnings.push(text));
  return () => redirect[Symbol.dispose]();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true, force: true });
});

async function opened(start: object) {
  const target = await readTarget(await writeTargetFolder(folder, { start: { readyMs: 100_000, ...start } }));
  return openEnvironments(target, scenarios, [], {
    size: { seed: 1, rounds: 1, samples: 1, concurrency: 2 },
    directory: folder,
    signal: stop.signal,
    progress: { step: () => undefined, scenario: () => undefined },
  });
}

/** Starts both environments, and resolves to what `look` finds in each. */
async function inEach<Found>(start: object, look: (running: RunningTarget) => Promise<Found>): Promise<Found[]> {
  await using environments = await opened(start);
  const all = [environments.first, ...(await environments.others)];
  return await Promise.all(all.map(([, environment]) => look(environment.target)));
}

const data = ({ names }: RunningTarget) => readFile(`${names["scratch"]}/data`, "utf8");
const calls = async () => (await readFile(join(folder, "calls"), "utf8")).trim().split("\n");
const MIGRATE = "echo migrate >>calls; cat migrations/* >${scratch}/data";
const cached = (command = MIGRATE) => ({ migrate: { command, inputs: ["migrations"] } });

async function archives(): Promise<string[]> {
  const all = await readdir(folder, { recursive: true });
  return all.filter((name) => name.endsWith(".tgz")).map((name) => join(folder, name));
}

test("install and migrate run once, and prepare and seed in each environment", async () => {
  const prepare = "echo prepare >>calls; printf + >>${scratch}/data";
  const start = { install: "echo install >>calls", migrate: MIGRATE, prepare, seed: "echo seed >>calls" };
  expect(await inEach(start, data)).toEqual(["one+", "one+"]);
  expect(await calls()).toEqual(["install", "migrate", "prepare", "seed", "prepare", "seed"]);
  expect(await archives()).toEqual([]);
});

test("the first environment is handed over while another still starts, whose failure then follows", async () => {
  // A command can tell which environment it is in only from the folder of its log.
  const seed = [
    "name=$(mktemp -u); echo $name; until grep -rq $name logs; do sleep 0.05; done",
    "grep -rq $name logs/faulty-1 || exit 0; until test -e go; do sleep 0.05; done; exit 3",
  ].join("; ");
  await using environments = await opened({ seed });
  expect(environments.failed.aborted).toBe(false);
  await writeFile(join(folder, "go"), "");
  await expect(environments.others).rejects.toThrow(/^start\.seed .* exit code 3/);
  expect(environments.failed.aborted).toBe(true);
});

test("the cache serves until it is damaged, or an input or a variable changes", async () => {
  const migrations = async (expected: string, more = {}): Promise<number> => {
    expect(await inEach({ ...cached(), ...more }, data)).toEqual([expected, expected]);
    return (await calls()).length;
  };
  expect([await migrations("one"), await migrations("one")]).toEqual([1, 1]);
  const [archive = ""] = await archives();
  await writeFile(archive, (await readFile(archive)).subarray(0, -6));
  expect([await migrations("one"), await migrations("one")]).toEqual([2, 2]);
  await writeFile(join(folder, "migrations/1"), "two");
  expect(await migrations("two")).toBe(3);
  expect(await migrations("two", { env: { PORT: "${port}", MODE: "other" } })).toBe(4);
});

test("a failed migration runs once, and is not cached", async () => {
  await expect(inEach(cached(`${MIGRATE}; exit 3`), data)).rejects.toThrow(/^start\.migrate .* exit code 3/);
  expect([await calls(), await archives()]).toEqual([["migrate"], []]);
});

test("a migration whose inputs change meanwhile is not cached", async () => {
  await inEach(cached(`${MIGRATE}; echo two >migrations/2`), data);
  expect(await archives()).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining("its inputs changed")]);
});

test("a missing input is refused", async () => {
  const start = { migrate: { command: MIGRATE, inputs: ["migrations/*"] } };
  await expect(inEach(start, data)).rejects.toThrow(/cannot read migrations\/\*.*without wildcards/);
});

test("a migration that stores a path of its environment runs in each one", async () => {
  const isOwn = async (running: RunningTarget) => (await data(running)) === running.names["scratch"];
  expect(await inEach(cached("printf ${scratch} >${scratch}/data"), isOwn)).toEqual([true, true]);
  expect(await archives()).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining("Move that step to start.prepare")]);
});

const nodeWith = (module: string, code: string): string =>
  `echo migrate >>calls; node -e 'import("${new URL(`../../service/stores/${module}.js`, import.meta.url)}").then(async (m) => { ${code}; process.exit() })'`;

async function expectClones(store: string, session: string): Promise<void> {
  const url = "S://${S.user}:${S.password}@${S.host}:${S.port}/${S.database}".replaceAll("S", store);
  const code = `await (await m.${session}.open("${url}", {})).query("create table t as select 7 as n")`;
  const rows = async ({ databases }: RunningTarget) => {
    expect(Object.keys(databases)).toEqual([store]);
    const own = databases[store] ?? "";
    return (await sqlAt(own).query(own, ["select n from t"], stop.signal, 60_000))[0]?.rows;
  };
  for (let run = 0; run < 2; run += 1) {
    expect(await inEach(cached(nodeWith(`${store}/session`, code)), rows)).toEqual([[{ n: 7 }], [{ n: 7 }]]);
  }
  expect(await calls()).toEqual(["migrate"]);
}

test("PostgreSQL is cloned and cached", () => expectClones("postgres", "PostgresSession"));
test("MySQL is cloned and cached", { tags: "mysql" }, () => expectClones("mysql", "MysqlSession"));

test("Redis is cloned", { tags: "redis" }, async () => {
  const migrate = nodeWith("redis/faults", 'await m.ask("${redis}", ["SET n seven"])');
  const found = await inEach({ migrate }, ({ databases }) => ask(databases["redis"] ?? "", ["GET n"]));
  expect(found).toEqual(Array(2).fill(expect.stringContaining("seven")));
  expect(await calls()).toEqual(["migrate"]);
});

test("the first replica starts alone, each has its own config and ports, and the seed reaches the first", async () => {
  const template = '{ "port": ${port}, "admin": ${port.admin}, "bus": ${sharedPort.bus}, "data": "${scratch}" }';
  await writeFile(join(folder, "config.in"), template);
  const start = {
    files: { "etc/app.json": { template: "config.in" } },
    migrate: `node -e 'require("\${files}/etc/app.json")'`,
    command: `exec node ${join(import.meta.dirname, "../../dev/testing/configured-server.js")} \${files}/etc/app.json`,
    seed: `node -e 'fetch("http://127.0.0.1:\${port.admin}").then((r) => r.text()).then(console.log)' >\${scratch}/data`,
    env: {},
    replicas: 2,
  };
  const found = await inEach(start, async (running) => {
    const configs = await Promise.all(running.urls.map(async (url) => (await fetch(url)).json()));
    expect(JSON.parse(await data(running))).toEqual(configs[0]);
    return configs as Record<string, unknown>[];
  });
  const distinct = (key: string): number => new Set(found.flat().map((config) => config[key])).size;
  expect(["port", "admin", "bus", "data"].map(distinct)).toEqual([4, 4, 2, 2]);
});

test("the first environment that fails ends the start of the others", async () => {
  const start = { command: "mkdir first && sleep 1000; exit 4", readyMs: 600_000 };
  await expect(inEach(start, data)).rejects.toThrow("replica 0 ended with exit code 4");
  await expect(inEach({ prepare: "echo prepare >>calls; false" }, data)).rejects.toThrow("start.prepare");
  expect(await calls()).toEqual(["prepare"]);
});

test("an error of the ready path is shown during the wait", async () => {
  using _redirect = redirectWarnings((text) => stop.abort(new Error(text)));
  await expect(inEach({ command: misbehaving("fails", "start") }, data)).rejects.toThrow(
    "replica 0 is not ready yet: GET /health got 500",
  );
});
