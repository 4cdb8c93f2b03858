// @module-tag mysql
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Reaper } from "../../process/reaper.ts";
import { MysqlCostMeter } from "./costs.ts";
import { startMysql } from "./mysql.ts";
import { MysqlSession } from "./session.ts";

const reaper = new Reaper();
let folder = "";
let url = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-mysql-costs-"));
  ({ url } = await startMysql(reaper, folder, { secrets: [], signal: new AbortController().signal }));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test("MySQL counts the statements and commits of one request, and not those of the meter", async () => {
  await using session = await MysqlSession.open(url);
  await session.query("create table ledger (id bigint primary key auto_increment)");
  const opened = await MysqlCostMeter.open(url);
  if ("reason" in opened) throw new Error(opened.reason);
  await using meter = opened.meter;
  const costsOf = (...statements: readonly string[]) =>
    meter.measure(5, async () => {
      for (const statement of statements) await session.query(statement);
    });
  const written = await costsOf("begin", "insert into ledger values ()", "commit");
  expect(written).toMatchObject({ statements: 3, commits: 1 });
  expect(written["wal-bytes"]).toBeGreaterThan(50);
  expect(await costsOf("select * from ledger")).toEqual({ statements: 1, commits: 0, "wal-bytes": 0 });
});
