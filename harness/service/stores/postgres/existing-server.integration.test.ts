import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { idemproof, killedRun } from "../../../dev/testing/command.ts";
import { freePort } from "../../network/port.ts";
import { Reaper } from "../../process/reaper.ts";
import { checkVersion } from "./existing-server.ts";
import { startPostgres } from "./postgres.ts";
import { PostgresSession } from "./session.ts";

/** Everything that a run created must be gone this long after Idemproof exits. */
const GONE_WITHIN_MS = 30_000;

let folder = "";
let logs = "";
let reaper: Reaper;
/** The URL of a running server, for a user with a password who may create databases. */
let server = "";
let admin: PostgresSession;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-postgres-url-"));
  reaper = new Reaper();
  const { url } = await startPostgres(reaper, folder);
  admin = await PostgresSession.open(url);
  await admin.query("create role owner login createdb password 'very-secret-word'");
  await admin.query("create role guest login");
  server = url.replace("postgres@", "owner:very-secret-word@").replace(/idemproof$/, "");
});
beforeEach(async () => {
  logs = await mkdtemp(join(folder, "logs-"));
});
afterAll(async () => {
  await admin.end();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function databases(): Promise<readonly string[]> {
  const { rows } = await admin.query<{ datname: string }>(
    "select datname from pg_database where datname ~ '^idemproof_'",
  );
  return rows.map(({ datname }) => datname);
}

function onServer(url: string, of: Reaper): Promise<{ readonly url: string }> {
  const signal = new AbortController().signal;
  return startPostgres(of, logs, { secrets: [], signal, database: { kind: "url", url } });
}

test("each run has a database of its own, which is dropped even while it has sessions", async () => {
  const keepers = [new Reaper(), new Reaper()];
  const urls = await Promise.all(keepers.map(async (one) => (await onServer(server, one)).url));
  expect(new Set(urls).size).toBe(2);
  expect((await databases()).map((name) => urls.some((url) => url.endsWith(`/${name}`)))).toEqual([true, true]);
  await using _ = await PostgresSession.open(urls[0] ?? "");
  await Promise.all(keepers.map((one) => one[Symbol.asyncDispose]()));
  expect(await databases()).toEqual([]);
});

test("only the run's own server may be killed", async () => {
  await using one = new Reaper();
  expect(await onServer(server, one)).toMatchObject({ mayBeKilled: false });
  expect(await startPostgres(one, logs)).toMatchObject({ mayBeKilled: true });
});

test("a server older than PostgreSQL 13 is refused by its version", () => {
  expect(() => checkVersion("12.22 (Debian 12.22-1)")).toThrow(
    "found PostgreSQL 12.22 (Debian 12.22-1), which is too old",
  );
  for (const version of ["13.0", "18.1", "19beta2"]) expect(() => checkVersion(version)).not.toThrow();
});

test("the rest of the URL is kept", async () => {
  await using one = new Reaper();
  const { url } = await onServer(`${server}postgres?options=-c%20statement_timeout%3D7s`, one);
  await using session = await PostgresSession.open(url);
  expect((await session.query("show statement_timeout")).rows).toEqual([{ statement_timeout: "7s" }]);
});

test("a run on it passes, its command repeats it, and no output has its password", async () => {
  const args = ["run", "reference", "--database", server, "--quick", "--only", "missing-key", "--report-dir", logs];
  const { code, stdout, stderr } = await idemproof(args);
  expect(stderr).not.toContain("left behind");
  expect(code).toBe(0);
  expect(await databases()).toEqual([]);
  const written = await Promise.all(
    ["history.ndjson", "report.json"].map((name) => readFile(join(logs, name), "utf8")),
  );
  expect([stdout, stderr, ...written].join()).not.toContain("very-secret-word");
  expect(written[0]).toContain("--database 'postgres://owner:…@127.0.0.1:");
});

test.each([0, 100, 1000])("an Idemproof process that is killed leaves no database: + %i ms", async (ms) => {
  const args = [
    "run",
    "reference",
    "--database",
    server,
    "--quick",
    "--only",
    "duplicates-at-once",
    "--report-dir",
    logs,
  ];
  await killedRun(args, { words: "starting PostgreSQL", ms });
  const end = performance.now() + GONE_WITHIN_MS;
  while ((await databases()).length > 0 && performance.now() < end) await sleep(50);
  expect(await databases()).toEqual([]);
});

test("a database that cannot be dropped is named, with the command that drops it", async () => {
  const one = new Reaper();
  const { url } = await onServer(server, one);
  const name = new URL(url).pathname.slice(1);
  await admin.query(`alter database ${name} owner to postgres`);
  await one[Symbol.asyncDispose]();
  const left = await readFile(join(logs, "left-behind.log"), "utf8");
  expect(left).toMatch(
    /^the database idemproof_\w+ at 127\.0\.0\.1:\d+; there, run: drop database if exists idemproof_\w+ with \(force\) \(must be owner of database/,
  );
  await admin.query(`drop database ${name}`);
});

/** The label is too long for DNS, so the lookup fails without asking a name server. */
const NO_HOST = `${"x".repeat(64)}.invalid`;

test.each<[string, () => Promise<string> | string, RegExp]>([
  [
    "no server listens",
    async () => `postgres://127.0.0.1:${await freePort()}`,
    /127\.0\.0\.1:\d+ \(connect ECONNREFUSED/,
  ],
  ["the host does not exist", () => `postgres://${NO_HOST}`, /x{64}\.invalid:5432 \(getaddrinfo/],
  [
    "the user may not create databases",
    () => server.replace(/owner:[^@]+@/, "guest@"),
    /permission denied to create database/,
  ],
  [
    "the user does not exist",
    () => server.replace(/owner:[^@]+@/, "nobody:very-secret-word@"),
    /role "nobody" does not exist/,
  ],
])("exit code 2 and plain words when %s", async (_, place, words) => {
  const { code, stderr } = await idemproof([
    "run",
    "reference",
    "--database",
    await place(),
    "--report-dir",
    join(logs, randomUUID()),
  ]);
  expect(stderr).toMatch(words);
  expect(stderr).toContain("expected a server on which this user may create a database");
  expect(stderr).not.toMatch(/very-secret-word|left behind|^\s+at /m);
  expect(code).toBe(2);
});

test.each(["nonsense", "mysql://127.0.0.1"])("--database %s is a usage error", async (given) => {
  const { code, stderr } = await idemproof(["run", "reference", "--database", given]);
  expect(stderr).toContain("Expected embedded, container, or a URL such as postgres://user@127.0.0.1:5432");
  expect(code).toBe(2);
});
