// @module-tag sql-clients
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProcess } from "../../dev/testing/command.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startMysql } from "../../service/stores/mysql/mysql.ts";
import { MysqlSession } from "../../service/stores/mysql/session.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { COUNT, DATABASE } from "./database-client.ts";

const LIMIT = { timeout: 120_000 };
const ROWS = ['create table "order" (total decimal(9, 2))', 'insert into "order" values (1.25), (3)'];
const QUERIES = ['select count(*) from "order"', 'select coalesce(sum("total"), 0) from "order"'];

function counted(database: string, queries = QUERIES) {
  const code = `const plan = ${JSON.stringify({ queries })};\n${COUNT}\nconsole.log(count().join());`;
  return runProcess(process.execPath, ["--input-type=module", "-e", code], { env: { [DATABASE]: database } });
}

async function expectCounts(database: string): Promise<void> {
  expect(await counted(database)).toMatchObject({ stdout: "2,4.25\n" });
  expect((await counted(database, ["select count(*) from absent"])).stderr).toMatch(/could not query .*absent/);
}

test("a script counts with psql", LIMIT, async () => {
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"));
  await runProcess("psql", [url, "-c", ROWS.join(";")], {});
  await expectCounts(url);
});

test("a script counts with mysql", { ...LIMIT, tags: "mysql" }, async () => {
  await using reaper = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal };
  const { url } = await startMysql(reaper, await reaper.makeDirectory("idemproof-test-"), options);
  await using session = await MysqlSession.open(url);
  for (const sql of ROWS) await session.query(sql.replaceAll('"', "`"));
  await expectCounts(url);
});

test("a script counts with sqlite3", LIMIT, async () => {
  await using reaper = new Reaper();
  const path = join(await reaper.makeDirectory("idemproof-test-"), "shop.db");
  await runProcess("sqlite3", [path, ROWS.join(";")], {});
  await expectCounts(path);
});
