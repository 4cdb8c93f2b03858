// @module-tag mysql
import { afterAll, beforeAll, expect, test } from "vitest";
import { testLargeTables } from "../../../dev/testing/large-table-contract.ts";
import { Reaper } from "../../process/reaper.ts";
import { openDatabaseList } from "./database-list.ts";
import { startMysql } from "./mysql.ts";
import { openRestorable } from "./restorable.ts";
import { MysqlSession } from "./session.ts";

const valuesOf = (count: number, row: (n: number) => string) =>
  Array.from({ length: count }, (_, n) => `(${row(n + 1)})`);
const SCHEMA = `
  create table teams (id int primary key); insert into teams values (1), (2);
  create table owners (id int primary key, team int, foreign key (team) references teams (id) on delete cascade);
  insert into owners values (1, 1), (2, 2);
  create table big (id int primary key, n int, owner int,
    foreign key (owner) references owners (id) on delete cascade on update cascade);
  insert into big values ${valuesOf(2100, (n) => `${n}, 0, ${n % 500 === 0 ? 2 : 1}`)};
  create table bare (n int); insert into bare values ${valuesOf(400, (n) => `${n % 3}`)};
  create table words (word varchar(9) charset utf8mb4, bytes binary(2), n int, primary key (word, bytes));
  insert into words values ${valuesOf(400, (n) => `'é${n}', x'00ff', 0`)}`;

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: MysqlSession;
const open = () => openRestorable(url, signal, true);
async function run(all: string): Promise<void> {
  for (const sql of all.split(";")) await service.query(sql);
}
beforeAll(async () => {
  ({ url } = await startMysql(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await MysqlSession.open(url);
  await run(SCHEMA);
});
afterAll(async () => {
  for (const one of [service, reaper]) await one[Symbol.asyncDispose]();
});

testLargeTables(
  () => ({ open, run, triggers: async () => (await service.query("show triggers")).rows.length }),
  [
    "insert into big values (0, 1, 1), (7, 1, 1) on duplicate key update n = 5; update big set id = -9 where id = 9",
    "delete from teams where id = 2",
    "update owners set id = 3 where id = 2",
    "replace into owners values (2, 2)",
    "delete from bare where n = 1 limit 2",
    "update words set word = 'É1' where word = 'é1'; update words set n = 1 where word = 'é2'",
    "truncate words",
    "delete from big where id > 100",
  ],
);

test("an open transaction does not hold up a reading, and is in the one after its commit", async () => {
  await using store = await open();
  for (const _ of [1, 2, 3]) await store.read();
  await using slow = await MysqlSession.open(url);
  for (const sql of ["begin", "update big set n = 41 where id = 11"]) await slow.query(sql);
  await run("update big set n = 42 where id = 12");
  const early = await store.read();
  await slow.query("commit");
  const values = [early, await store.read()].map(({ tables }) => tables.get("big")?.rows.get("11")?.["n"]);
  expect(values).toEqual(["0", "41"]);
  await using others = await openDatabaseList(url, signal);
  expect(await others.names()).toEqual([]);
});
