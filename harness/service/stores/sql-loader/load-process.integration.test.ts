import { spawnSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { Reaper } from "../../process/reaper.ts";
import { remarksIn, withSqlLoader } from "../../start/sql-command.ts";
import { startMysql } from "../mysql/mysql.ts";
import { startPostgres } from "../postgres/postgres.ts";
import { connect } from "./connection.ts";

function load(cwd: string, url: string, paths: string, input = "") {
  const command = withSqlLoader(`idemproof_sql '${url}' ${paths}`, cwd, ["db/9*"]);
  const { status, stdout, stderr } = spawnSync("sh", ["-c", command], { cwd, input, encoding: "utf8" });
  return { status, stderr, remarks: remarksIn(stdout, "the log") };
}

test("PostgreSQL gets dumps, grants, and transactions, and other databases stay as they are", async () => {
  const folder = await temporaryFiles({
    "db/1_dump.sql": String.raw`\restrict abc
DROP /* all */ DATABASE shop;
select 'drop database shop'\gexec
\c shop
revoke connect on database shop from public;
alter database shop set default_transaction_isolation = 'serializable';
select set_config('search_path', '', false);
create table public.a (name text);
alter table public.a owner to deployer;
create role app; create role app;
grant select on public.a to app;
COPY public.a (name) FROM stdin;
it's;
\.
\copy public.a from 'rows.csv' csv
\ir ../wide.sql`,
    "db/2_allow_undo.sql": "-- +goose Up\nlock a; insert into a values ('up');\n-- +goose Down\ndrop table a;",
    "db/3_index.sql": "insert into a values ('once'); create unique index concurrently on a (name)",
    "db/9_skipped.sql": "drop table a",
    "rows.csv": "csv\n",
  });
  await writeFile(join(folder, "wide.sql"), "\ufeffinsert into public.a values ('é')", "utf16le");
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, folder);
  await using before = await connect(url, "postgres");
  await before.run("create database shop");
  expect(load(folder, url, "db")).toEqual({
    status: 0,
    stderr: "",
    remarks: [
      "idemproof_sql leaves out the files of start.skipMigrations: db/9_skipped.sql",
      "idemproof_sql leaves out statements about other databases: db/1_dump.sql:2, db/1_dump.sql:3, db/1_dump.sql:4, db/1_dump.sql:5",
      "idemproof_sql gives the run's database the settings of another: db/1_dump.sql:6",
      "idemproof_sql leaves out rights of a role that is missing or out of reach: db/1_dump.sql:9",
      "idemproof_sql leaves out roles that exist already: db/1_dump.sql:10",
    ],
  });
  await using after = await connect(url, "postgres");
  expect(await after.run("set role app; select name from a")).toEqual(["it's;", "csv", "é", "up", "once"]);
  expect(await after.run("show transaction_isolation")).toEqual(["serializable"]);
  expect(await after.run("select datacl from pg_database where datname = 'shop'")).toEqual([null]);
  for (const [sql, error] of [
    ["\ngrant select on b to app", 'input:2: relation "b" does not exist'],
    ["copy a from stdin;\nup\n\\.", "input:1: duplicate key"],
    ["\\if true", "only psql knows \\if"],
  ] as const)
    expect(load(folder, url, "", sql)).toMatchObject({ status: 1, stderr: expect.stringContaining(error) });
});

test("MySQL gets a dump with a trigger, and other databases stay as they are", { tags: ["mysql"] }, async () => {
  const folder = await temporaryFiles({
    "dump.sql": `/*M!999999\\- enable the sandbox mode */
/*!40000 DROP DATABASE IF EXISTS shop*/;
CREATE DATABASE /*!32312 IF NOT EXISTS*/ shop /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin */;
USE shop
grant all on shop.* to app;
create table position (name varchar(9) unique);
DELIMITER $$
/*!50003 CREATE*/ /*!50003 trigger t before insert on position for each row begin set new.name = concat(new.name, ';'); end */$$
DELIMITER ;
insert into position values ('A'), ('a'), ('😀');`,
  });
  await using reaper = new Reaper();
  const { url } = await startMysql(reaper, folder, { secrets: [], signal: new AbortController().signal });
  await using session = await connect(url, "mysql");
  await session.run("create database shop");
  expect(load(folder, url, "dump.sql")).toMatchObject({ status: 0, stderr: "" });
  expect(await session.run("select name from position order by 1")).toEqual(["A;", "a;", "😀;"]);
  expect(await session.run("show tables from shop")).toEqual([]);
});
