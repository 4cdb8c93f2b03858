// @module-tag mysql
import { expect, test } from "vitest";
import { Reaper } from "../../../../service/process/reaper.ts";
import type { RunningTarget } from "../../../../service/running-target.ts";
import { startMysql } from "../../../../service/stores/mysql/mysql.ts";
import { MysqlSession } from "../../../../service/stores/mysql/session.ts";
import { copyMysqlDatabase } from "./mysql-copies.ts";

const SCHEMA = `create table orders (id int primary key, twice int as (id * 2) stored);
  create table items (order_id int, foreign key (order_id) references orders (id) on delete cascade);
  insert into orders (id) values (1), (2); insert into items values (1), (2)`;

test("a suite gets a copy with rows and foreign keys, but only on the run's own server", async () => {
  await using reaper = new Reaper();
  const { signal } = new AbortController();
  const { url } = await startMysql(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal });
  await using service = await MysqlSession.open(url);
  for (const sql of SCHEMA.split(";")) await service.query(sql);
  const copy = (ownServers: string[]) =>
    copyMysqlDatabase({ databases: { mysql: url }, ownServers } as unknown as RunningTarget, (main) => `${main}_test`);
  await copy([]);
  await expect(MysqlSession.open(`${url}_test`)).rejects.toThrow(/Unknown database/);
  await copy(["mysql"]);
  await using suite = await MysqlSession.open(`${url}_test`);
  await suite.query("delete from orders where twice = 2");
  expect((await suite.query("select * from items")).rows).toHaveLength(1);
  expect((await service.query("select * from items")).rows).toHaveLength(2);
  await suite.query(`drop database ${new URL(url).pathname.slice(1)}_test`);
});
