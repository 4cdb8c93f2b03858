/** Tests the `rules` of a target file on real databases, and in a whole run. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Failure } from "../../../core/fail.ts";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { startMysql } from "../../../service/stores/mysql/mysql.ts";
import { MysqlSession } from "../../../service/stores/mysql/session.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { PostgresSession } from "../../../service/stores/postgres/session.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import { RuleWatch } from "./rule-watch.ts";

const SERVER = fileURLToPath(new URL("../../../dev/testing/balance-server.js", import.meta.url));
const NEGATIVE = "-- no debts\nselect id, balance from accounts where balance < 0; -- at all";
const { signal } = new AbortController();

let folder = "";
let reaper: Reaper;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-rules-"));
  reaper = new Reaper();
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

function watchOf(sql: string, on: string | undefined, limitMs?: number, name = "bank"): RuleWatch {
  const operations = { create: { request: { path: "/orders", body: { note: "${operation}" } } } };
  const file = {
    name,
    urls: ["http://127.0.0.1:1"],
    operations,
    rules: { covered: { sql, ...(on && { on }) } },
  };
  const target = parseTarget(file, ".", (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
  const now = (): number => Math.round(performance.now() * 1000);
  return new RuleWatch({ target, running: { databases: {}, names: {} }, secrets: [], now }, limitMs);
}

async function expectWatched(url: string, run: (sql: string) => Promise<unknown>): Promise<void> {
  await run("create table accounts (id int primary key, balance int)");
  const watch = watchOf(NEGATIVE, url);
  await watch.begin(signal);
  await run("insert into accounts values (1, -5), (2, -7), (3, 0)");
  expect(await watch.afterScenario(signal)).toEqual({ failure: null });
  await run("update accounts set balance = 0 where id = 2");
  expect(await watch.settled(1, signal)).toMatchObject({
    failure: null,
    standing: [{ rule: "covered", table: "accounts", count: 1, rows: [{ id: "1", balance: "-5" }] }],
    gone: [{ row: { id: "2" } }],
  });
  await run("update accounts set balance = -9 where id = 1");
  expect(await watch.settled(1, signal)).toEqual({ failure: null, standing: [], gone: [] });
  // The next part of the file finds that row too.
  await watchOf(NEGATIVE, url, undefined, "bank-related").begin(signal);
  await expect(watchOf("select nothing from accounts", url).begin(signal)).rejects.toMatchObject({
    code: "usage",
    message: expect.stringMatching(/^bank: rules\.covered: found the error .*nothing.*correct its SQL/),
  });
}

test("on PostgreSQL a row counts once, and a rule can neither write nor outlast its limit", async () => {
  const { url } = await startPostgres(reaper, folder);
  await using session = await PostgresSession.open(url);
  await expectWatched(url, (sql) => session.query(sql));
  const writing = watchOf("with gone as (delete from accounts returning id) select * from gone", url);
  await expect(writing.begin(signal)).rejects.toThrow("expected one query that only reads");
  expect((await session.query("select * from accounts")).rows).toHaveLength(3);
  await expect(watchOf("select pg_sleep(60)", url, 500).begin(signal)).rejects.toThrow("no result after 0.5 s");
});

test("on MySQL a row counts once, and the server ends a slow rule", { tags: "mysql" }, async () => {
  const { url } = await startMysql(reaper, folder, { secrets: [], signal });
  await using session = await MysqlSession.open(url);
  await expectWatched(url, (sql) => session.query(sql));
  const slow = "select id from accounts where benchmark(10000000000, md5(id))";
  await expect(watchOf(slow, url, 500).begin(signal)).rejects.toThrow("no result after 0.5 s");
  const running = "select 1 from information_schema.processlist where info like 'select id from accounts%'";
  await expect.poll(async () => (await session.query(running)).rows, { timeout: 10_000 }).toEqual([]);
});

test("a target at `urls` must name the database of a rule", async () => {
  await expect(watchOf(NEGATIVE, undefined).begin(signal)).rejects.toThrow("found no SQL database");
});

async function run(name: string, env: object, sql: string) {
  const directory = await writeTargetFolder(join(folder, name), {
    start: {
      command: `exec '${process.execPath}' '${SERVER}'`,
      env: { PORT: "${port}", FILE: "${scratch}/bank.db", ...env },
    },
    operations: {
      withdraw: {
        setup: { account: { request: { path: "/accounts", body: { owner: "${operation}" } }, value: "/id" } },
        request: { path: "/accounts/${account}/withdrawals", body: { note: "${operation}" } },
      },
    },
    contract: "neutral",
    size: "small",
    effects: undefined,
    tables: { watch: false, undecided: "warn" },
    rules: { covered: sql },
  });
  const options = ["--quick", "--seed", "7", "--only", "retry-after-answer", "--no-minimise", "--json"];
  return idemproof(["run", "target.yaml", ...options], { directory });
}

test("on SQLite a rule alone fails a service whose retries overdraw, and passes its twin", async () => {
  const sql = "select id, balance, api_key from accounts where balance < 0";
  const [broken, correct, wrong] = await Promise.all([
    run("broken", { BROKEN: "1" }, sql),
    run("correct", {}, sql),
    run("wrong", {}, "select count(*) as debts from accounts where balance < 0"),
  ]);
  const [failed, passed] = [broken, correct].map(({ stdout }): Report => JSON.parse(stdout));
  const verdictOf = (report: Report | undefined) => report?.invariants.find(({ id }) => id === "owner-rules-hold");
  expect([broken.code, verdictOf(passed)?.verdict, passed?.watched?.rules]).toEqual([1, "pass", ["covered"]]);
  expect(verdictOf(failed)?.violations[0]?.message).toMatch(
    /^the rule covered returned 1 row: \(id: \d+, balance: -\d+, api_key: \[redacted\]\)\. The row shares an id or a text with the requests? retry-after/,
  );
  expect([wrong.code, wrong.stderr]).toEqual([
    2,
    expect.stringMatching(/target\.yaml:\d+: rules\.covered: found 1 row: \(debts: 0\) before the first request/),
  ]);
});
