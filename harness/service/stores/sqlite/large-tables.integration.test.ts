import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { testLargeTables } from "../../../dev/testing/large-table-contract.ts";
import { sqliteSession } from "../../../dev/testing/sqlite-session.ts";
import { RestorableFile } from "./restorable.ts";

const SCHEMA = `pragma journal_mode = wal; pragma foreign_keys = on;
  create table owners (id integer primary key); insert into owners values (1), (2);
  create table big (id integer primary key, n, code unique, owner references owners on delete cascade);
  with recursive ids(id) as (select 1 union all select id + 1 from ids where id < 2100)
    insert into big select id, 0, 'c' || id, 1 + (id % 500 = 0) from ids;
  create table bare as select id % 3 as n from big limit 400;
  create trigger own after update on big when new.n = 5 begin insert into bare values (5); end`;

let folder: string;
let service: ReturnType<typeof sqliteSession>;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "idemproof-test-"));
  service = sqliteSession(join(folder, "shop.db"));
  await service.run(SCHEMA);
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

testLargeTables(
  () => ({
    open: async () => new RestorableFile(join(folder, "shop.db"), new AbortController().signal, undefined, true),
    run: (sql) => service.run(sql),
    triggers: async () =>
      Number(await service.run("", "select count(*) from sqlite_schema where name like 'idemproof%'")),
  }),
  [
    "insert into big (id, n) values (0, 1), (7, 1) on conflict do update set n = 5; update big set id = -9 where id = 9",
    "delete from owners where id = 2",
    "insert or replace into big values (9000, 1, 'c8', 1)",
    "delete from bare where rowid in (1, 4); vacuum; delete from bare where rowid = 1",
    "delete from big where id = 3; delete from sqlite_stat2; delete from big where id = 4",
    "delete from big",
  ],
);
