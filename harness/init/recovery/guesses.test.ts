import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "../options.ts";
import { projectAt, startOf } from "../project/project.ts";
import { UnseenDatabase } from "../start/database-check.ts";
import { placeOf } from "../start/place.ts";
import { retractions } from "./guesses.ts";

const SCRIPTS = {
  start: "node dist/server.js",
  dev: "nodemon src/server.js",
  migrate: "node up.js",
  seed: "node seed.js",
};
const FILES = {
  "package.json": JSON.stringify({ scripts: SCRIPTS, dependencies: { express: "5", dotenv: "16" } }),
  "src/server.js": "process.env.ALLOWED_ORIGINS, process.env.MONGO_URL",
  ".env.example": "ALLOWED_ORIGINS=http://localhost:3000\nMONGO_URL=mongodb://localhost/shop",
};
const ended = (log: string) => new Failure("not-ready", "", { service: { at: "start" }, log });
const failedStep = (step: string, exitCode: number, log = "") => new Failure("not-ready", "", { step, exitCode, log });
const refused = (status: number, shown: string) => new Failure("not-ready", "", { refusal: { status, shown } });
const NO_LIST = ended('error parsing value for field "allowed_origins"');
const NO_SEED = failedStep("prepare", 9);

async function changes(failure: Failure, files = {}, options: InitOptions = {}) {
  const directory = await temporaryFiles({ ...FILES, ...files });
  const project = projectAt(directory);
  if (project.stack === null) throw new Error("found no project");
  const service = { ...startOf(project, project.stack, []), project, title: "Express", workers: [], notes: [] };
  const { place = {} } = placeOf(options, null, service, "target.yaml") ?? {};
  const given = { name: "shop", place, caller: {}, directory };
  return retractions(failure, given, service);
}

/** Returns the `start` section that each recovery attempt uses. */
async function tries(...all: Parameters<typeof changes>) {
  return (await changes(...all)).map((one) => mapIn(one.given.place, ["start"]));
}

test("the note about a step that is left out has its error", async () => {
  const [change] = await changes(failedStep("prepare", 9, "  Error: no column price\n    at seed.js:3\n  Node.js v20"));
  expect(change?.given.notes?.[0]).toMatch(/Its error: Error: no column price$/);
});

test("a made-up value that the failure names is left out", async () => {
  const [start] = await tries(NO_LIST);
  expect(start?.["env"]).toHaveProperty("MONGO_URL");
  expect(start?.["env"]).not.toHaveProperty("ALLOWED_ORIGINS");
});

test("a value stays if the user gave it, or if it keeps the service from an env file or a server", async () => {
  expect(await tries(NO_LIST, {}, { env: ["ALLOWED_ORIGINS=mine"] })).toEqual([]);
  expect(await tries(NO_LIST, { ".env": "ALLOWED_ORIGINS=https://shop.example" })).toEqual([]);
  expect(await tries(ended("MONGO_URL does not resolve"))).toEqual([]);
});

test("a value that an error quotes is left out, unless the service could then reach another server", async () => {
  const quoted = ended('UrlError: pass a URL starting with https. Received: "redis://127.0.0.1:24070"');
  const reading = (more = "") => ({
    "package.json": JSON.stringify({ scripts: SCRIPTS, dependencies: { express: "5", dotenv: "16", redis: "4" } }),
    "src/limit.js": `const url = process.env.REDIS_REST_URL${more};`,
  });
  expect(await changes(quoted, reading())).toMatchObject([{ title: "without REDIS_REST_URL" }]);
  expect(await changes(quoted, reading(' || "redis://localhost"'))).toEqual([]);
  expect(await changes(quoted, reading(", other = process.env.REDIS_URL"))).toEqual([]);
  expect(await changes(quoted, { ...reading(), ".env": "REDIS_REST_URL=redis://localhost" })).toEqual([]);
  expect(await changes(ended('Error: lost "redis://127.0.0.1:24070"'), reading())).toEqual([]);
  expect(await changes(ended('Error: "http://unset.invalid" is no list'))).toMatchObject([
    { title: "without ALLOWED_ORIGINS" },
  ]);
});

test("only a prepare that init proposed is left out", async () => {
  expect((await tries(NO_SEED)).map((start) => "prepare" in start)).toEqual([false]);
  expect(await tries(NO_SEED, {}, { prepare: "./mine" })).toEqual([]);
});

test("the next script follows a command without its file, but not one without a package", async () => {
  const missing = (name: string) => tries(ended(`Error: Cannot find module '${name}'`));
  expect(await missing("/shop/dist/server.js")).toMatchObject([{ command: "exec node src/server.js" }]);
  expect(await missing("express")).toEqual([]);
});

const built = (scripts: object) => ({
  "package.json": JSON.stringify({
    scripts: { ...SCRIPTS, build: "tsc", dev: "tsx watch src/server.ts", ...scripts },
    dependencies: { express: "5", pg: "8", tsx: "4" },
  }),
  "src/db.js": 'exports.url = process.env.DATABASE_URL; run("create table")',
  "db/schema.sql": "create table orders (id int);",
});

test("a build goes on after type errors, and then gives way to a script that runs the sources", async () => {
  const download = "test -d node_modules || npm install --no-package-lock";
  expect(await tries(failedStep("install", 2, "a.ts(1,1): error TS2307"), built({}))).toMatchObject([
    { install: `${download} && (node_modules/.bin/tsc || test $? = 2)`, command: "exec node dist/server.js" },
    { install: download, command: "exec node_modules/.bin/tsx src/server.ts" },
  ]);
});

test("the files of an old build are not started after a build has failed", async () => {
  expect(await tries(failedStep("install", 1), built({ dev: "node dist/dev.js" }))).toEqual([]);
});

test("the next script follows a build that lacks a file of the project", async () => {
  const failure = ended("Error: ENOENT: no such file or directory, open '/shop/dist/schema.sql'");
  expect(await tries(failure, built({}))).toMatchObject([{ command: "exec node_modules/.bin/tsx src/server.ts" }]);
});

test("the files of SQL follow a failed migration, and without any migration the seed waits for the service", async () => {
  const [withFiles, without] = await tries(failedStep("migrate", 127), built({}));
  expect(withFiles).toMatchObject({
    migrate: expect.stringMatching(/^idemproof_sql .* db\/schema.sql$/),
    prepare: "npm run seed",
  });
  expect(without).toMatchObject({ seed: "npm run seed" });
  expect(Object.keys(without ?? {})).not.toContain("prepare");
  expect(await tries(failedStep("migrate", 1), built({}), { migrate: "./mine" })).toEqual([]);
});

test("a service without a migration gets the files of SQL only for a missing table, and loses a seed that fails", async () => {
  const files = built({ migrate: undefined });
  expect(await tries(refused(500, "Internal error"), files)).toEqual([]);
  expect(await tries(refused(500, "no such table: orders"), files)).toMatchObject([
    { migrate: expect.stringContaining("db/schema.sql") },
  ]);
  expect((await tries(failedStep("seed", 1), files)).map((start) => "seed" in start)).toEqual([false]);
});

test("the files of SQL replace a migration of Prisma whose engine cannot be downloaded", async () => {
  const prisma = {
    "prisma/schema.prisma": 'datasource db { provider = "postgresql" }',
    "prisma/migrations/1_init/migration.sql": "create table orders (id int);",
    "prisma/migrations/2_keys/migration.sql": "alter table orders add key text;",
  };
  const failure = failedStep("install", 1, "request to /schema-engine.gz.sha256 failed");
  const [start] = await tries(failure, { ...built({}), ...prisma });
  expect(start?.["install"]).toMatch(/^export PRISMA_SCHEMA_ENGINE_BINARY=.*npx prisma generate/);
  expect(start?.["migrate"]).toBe("idemproof_sql '${postgres}' prisma/migrations");
});

test("a service that connects late gets the files of SQL only if it reads the address of the database", async () => {
  const [failure, files] = [new UnseenDatabase(true), built({ migrate: undefined })];
  const reading = (code: string) => ({ ...files, "src/db.js": `exports.url = ${code}; run("create table")` });
  expect(await tries(failure, reading("process.env.DATABASE_URL"))).toMatchObject([
    { migrate: expect.stringContaining("db/schema.sql") },
  ]);
  expect(await tries(failure, reading("null"))).toEqual([]);
});

test("the key of a third party gets a value only after a failure that names the party", async () => {
  const files = {
    "package.json": JSON.stringify({ scripts: SCRIPTS, dependencies: { express: "5", resend: "4", openai: "5" } }),
    ".env": "RESEND_API_KEY=re_mine\nOPENAI_API_KEY=sk-mine",
  };
  expect(await tries(ended("Error: no key\n at /shop/node_modules/resend/index.js"), files)).toMatchObject([
    { env: { RESEND_API_KEY: TEST_SECRET, OPENAI_API_KEY: "" } },
  ]);
  expect(await tries(ended("Error: no luck"), files)).toEqual([]);
});

test("a failed migration in a copy of the project leaves the copy", async () => {
  const [start] = await tries(failedStep("migrate", 1), { "src/server.js": 'open("./shop.sqlite3")' });
  expect(start?.["migrate"]).toMatch(/^tar .* && cd \$\{scratch\}$/);
  expect(start?.["prepare"]).toBe("cd ${scratch} && npm run seed");
});

test("the tables of the README follow a missing table, unless the code creates tables", async () => {
  const failure = refused(503, 'relation "orders" does not exist');
  const files = {
    ...built({ migrate: undefined }),
    "db/schema.sql": "",
    "README.md": "```sql\nCREATE TABLE orders (\n  id int\n);\n```",
  };
  expect(await tries(failure, files)).toEqual([]);
  expect(await tries(failure, { ...files, "src/db.js": "process.env.DATABASE_URL" })).toMatchObject([
    { migrate: expect.stringMatching(/^awk .* README\.md \| idemproof_sql /) },
  ]);
});

test("an installation goes on without a `prisma generate` that fails", async () => {
  const files = {
    ...built({}),
    "prisma/migrations/1_init/migration.sql": "create table orders (id int);",
    "prisma/schema.prisma": 'datasource db { provider = "postgresql" }',
  };
  const [start] = await tries(failedStep("install", 1, "Error: Prisma schema validation"), files);
  expect(start?.["install"]).toContain("npm install --no-package-lock && node_modules/.bin/tsc");
});
