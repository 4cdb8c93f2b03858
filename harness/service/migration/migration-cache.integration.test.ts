import { spawnSync } from "node:child_process";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { Preparation } from "../start/preparation.ts";
import { STORES } from "../stores/list.ts";

/** This migration records what it has read, and when. */
const MIGRATE = `import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
const { DATA, FLAVOUR = "", SLOW_MS, EXTRA, STORES_PORT, PORT } = process.env;
if (!existsSync(DATA)) {
  const texts = [...readdirSync("migrations").map((name) => "migrations/" + name), ...(EXTRA ? [EXTRA] : [])].map((one) => readFileSync(one, "utf8"));
  await new Promise((go) => setTimeout(go, SLOW_MS));
  writeFileSync("generated", "made");
  writeFileSync(DATA, JSON.stringify({ schema: texts.join("+") + FLAVOUR, at: Date.now(), url: STORES_PORT && "http://127.0.0.1:" + PORT }));
}`;
const SERVER = `import { createServer } from "node:http";
import { readFileSync } from "node:fs";
if (process.env.AT_START) await import("./migrate.mjs");
createServer((_, response) => response.end(readFileSync("generated") + readFileSync(process.env.DATA))).listen(process.env.PORT, "127.0.0.1");`;

let [folder, outside] = ["", ""];
let warnings: string[] = [];

beforeEach(async () => {
  folder = await temporaryFiles({ "migrate.mjs": MIGRATE, "server.mjs": SERVER, "migrations/1": "one" });
  outside = await temporaryFiles({ "extra/seed": "far" });
  vi.stubEnv("XDG_CACHE_HOME", join(outside, "cache"));
  warnings = [];
  const redirect = redirectWarnings((text) => warnings.push(text));
  return () => redirect[Symbol.dispose]();
});
afterEach(() => vi.unstubAllEnvs());

/** Returns a function that starts environments in turn, and resolves to their schemas. `!` marks a new migration. */
function starter(env: Record<string, string>, more: object) {
  const seen = new Set<number>();
  const usual = { PORT: "${port}", DATA: "${scratch}/data", ...env };
  return async (environments = 1, added = {}, isFirstLook = false): Promise<string> => {
    const start = { command: "exec node server.mjs", ready: "GET /", replicas: 1, sandbox: true, ...more };
    const file = {
      name: "cached",
      start: { ...start, env: { ...usual, ...added } },
      operations: { order: { request: { path: "/orders", body: {} } } },
    };
    await writeFile(join(folder, "target.yaml"), JSON.stringify(file));
    const target = await readTarget(join(folder, "target.yaml"));
    const shared = { stores: STORES, preparation: new Preparation(), logs: join(outside, "logs"), secrets: [] };
    const startNext = async (left: number): Promise<readonly string[]> => {
      const { signal } = new AbortController();
      await using one = await Environment.open(target, {
        ...shared,
        ...(Object.keys(added).length > 0 && { triedVariables: [usual] }),
        isFirstLook,
        stage: "calm",
        usesLinks: false,
        signal,
        onStep() {},
      });
      const { schema, at } = JSON.parse((await (await fetch(one.target.urls[0] ?? "")).text()).replace(/^made/, ""));
      const found = seen.has(at) ? schema : `${schema}!`;
      seen.add(at);
      return [found, ...(left > 1 ? await startNext(left - 1) : [])];
    };
    return (await startNext(environments)).join(" ");
  };
}

const write = (name: string, text: string) => writeFile(join(folder, name), text);

test("a slow migration is reused until something changes that it has used", async () => {
  const start = starter({ SLOW_MS: "2100", EXTRA: join(outside, "extra/seed") }, { migrate: "node migrate.mjs" });
  expect([await start(2), await start()], warnings.join()).toEqual(["one+far! one+far", "one+far"]);

  await write("server.mjs", `${await readFile(join(folder, "server.mjs"), "utf8")}\n// other code`);
  await mkdir(join(folder, "reports"));
  await write("smoke.routes.yaml", "");
  await write("out-1.txt", "idemproof: the sandbox is on\n");
  await mkdir(join(folder, "second"));
  await write("second/history.ndjson", "");
  vi.stubEnv("TICKET_OF_TODAY", "7");
  expect(await start()).toBe("one+far");

  await write("migrations/1", "uno");
  expect(await start()).toBe("uno+far!");
  expect(warnings.at(-1)).toMatch(/^the migration runs again, because migrations\/1 has changed.*migrate\.inputs/);
  await write("migrations/2", "two");
  expect(await start()).toBe("uno+two+far!");
  await rm(join(folder, "migrations/2"));
  await writeFile(join(outside, "extra/seed"), "FAR");
  expect(await start()).toBe("uno+FAR!");
  vi.stubEnv("FLAVOUR", " strict");
  expect([await start(), await start()]).toEqual(["uno+FAR strict!", "uno+FAR strict"]);
  expect(warnings.at(-1)).toMatch(/^the migration runs again, .* the variable FLAVOUR, /);
});

test("a try of init keeps the migration, unless that may read the new variable", async () => {
  const start = starter({ SLOW_MS: "2100" }, { migrate: "node migrate.mjs" });
  const results = [await start(), await start(1, { CHAT_TOKEN: "a" }), await start(1, { FLAVOUR: " strict" })];
  expect(results).toEqual(["one!", "one", "one strict!"]);
});

test("a first look keeps the migration after a new secret that it may read, and a run does not", async () => {
  await write("migrate.mjs", `${MIGRATE}\nprocess.env.JWT_SECRET;`);
  const [start, added] = [starter({ SLOW_MS: "2100" }, { migrate: "node migrate.mjs" }), { JWT_SECRET: "a" }];
  expect([await start(), await start(1, added, true), await start(1, added)]).toEqual(["one!", "one", "one!"]);
});

test("a package or an editable library that changes but keeps its size is migrated again", async () => {
  await mkdir(join(folder, "node_modules/schema"), { recursive: true });
  await write("node_modules/schema/key.sql", "one");
  await write("library.pth", join(outside, "extra"));
  const reads = 'readFileSync("node_modules/schema/key.sql") + readFileSync(readFileSync("library.pth") + "/seed")';
  await write("migrate.mjs", MIGRATE.replace('texts.join("+")', reads));
  const start = starter({ SLOW_MS: "2100" }, { migrate: "node migrate.mjs" });
  expect([await start(), await start()]).toEqual(["onefar!", "onefar"]);
  await write("node_modules/schema/key.sql", "uno");
  expect(await start()).toBe("unofar!");
  await writeFile(join(outside, "extra/seed"), "FAR");
  expect(await start()).toBe("unoFAR!");
});

test("a package that only another package loads is an input", async () => {
  for (const name of ["tool", "schema"]) await mkdir(join(folder, "node_modules", name), { recursive: true });
  await write("node_modules/tool/index.js", 'module.exports = require("schema")');
  await write("node_modules/schema/index.js", 'module.exports = "one"');
  await write("migrate.mjs", MIGRATE.replace('texts.join("+")', '(await import("tool")).default'));
  const start = starter({ SLOW_MS: "2100" }, { migrate: "node migrate.mjs" });
  expect([await start(), await start()], warnings.join()).toEqual(["one!", "one"]);
  await write("node_modules/schema/index.js", 'module.exports = "uno"');
  expect(await start()).toBe("uno!");
});

test("with a scope, new times and a new job do not count, but contents, variables, and the scope do", async () => {
  vi.stubEnv("IDEMPROOF_CACHE_SCOPE", "one");
  const start = starter({ SLOW_MS: "2100", EXTRA: join(outside, "extra/seed") }, { migrate: "node migrate.mjs" });
  expect(await start()).toBe("one+far!");
  vi.stubEnv("INVOCATION_ID", "another job");
  await writeFile(join(outside, "extra/seed"), "far");
  expect(await start()).toBe("one+far");
  await writeFile(join(outside, "extra/seed"), "FAR");
  expect(await start()).toBe("one+FAR!");
  vi.stubEnv("IDEMPROOF_CACHE_SCOPE", "two");
  expect(await start()).toBe("one+FAR!");
  vi.stubEnv("FLAVOUR", " strict");
  expect(await start()).toBe("one+FAR strict!");
});

test("with `cache: false`, each run migrates", async () => {
  const start = starter({ SLOW_MS: "2100" }, { migrate: "node migrate.mjs", cache: false });
  expect([await start(), await start()]).toEqual(["one!", "one!"]);
});

test("a migration at the start is cloned and reused, but not for other code", async () => {
  const start = starter({ SLOW_MS: "8500", AT_START: "1" }, { readyMs: 60_000 });
  expect([await start(2), await start()], warnings.join()).toEqual(["one! one", "one"]);
  await write("server.mjs", `${SERVER}\n// other code`);
  expect(await start()).toBe("one!");
});

test("a start that stores its own port is not cloned", async () => {
  const start = starter({ SLOW_MS: "9500", AT_START: "1", STORES_PORT: "1" }, { readyMs: 60_000 });
  expect(await start(2)).toBe("one! one!");
});

test("a new migration runs, also in a folder `reports`, and where the file system keeps no access times", async () => {
  await mkdir(join(outside, "tmp"));
  // On ext4, this attribute acts like a mount with `noatime`. Elsewhere, the test still covers the folder.
  spawnSync("chattr", ["+A", join(outside, "tmp")]);
  vi.stubEnv("TMPDIR", join(outside, "tmp"));
  await write("generated", "old");
  const start = starter({ SLOW_MS: "2100" }, { migrate: "rm generated && node migrate.mjs" });
  await write(
    "migrate.mjs",
    MIGRATE.replace('("migrations")', '("migrations", { recursive: true }).filter((name) => name !== "reports")'),
  );
  expect([await start(), await start()]).toEqual(["one!", "one"]);
  await mkdir(join(folder, "migrations/reports"));
  await write("migrations/reports/2", "two");
  expect(await start()).toBe("one+two!");
});

test("a service that migrates PostgreSQL at its start is cloned without a second start", async () => {
  await write(
    "server.mjs",
    `import { createServer } from "node:http";
import pg from "${join(PROJECT, "node_modules/pg/lib/index.js")}";
const db = new pg.Client(process.env.DB);
await db.connect();
const migrate = "create table made as select random() as at from pg_sleep(8.2)";
const schema = await db.query("table made").then(() => "found", () => db.query(migrate).then(() => "made"));
createServer(async (_, response) => response.end(JSON.stringify({ schema, ...(await db.query("table made")).rows[0] }))).listen(process.env.PORT, "127.0.0.1");`,
  );
  expect(await starter({ DB: "${postgres}" }, { readyMs: 60_000 })(2)).toBe("made! found");
});
