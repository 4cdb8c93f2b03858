import { join } from "node:path";
import Database from "libsql";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Stage } from "../../../operations/run/stage.ts";
import { keyStorageOf } from "./key-storage.ts";

test("a bench measures the key records in a SQLite file, without the effects", async () => {
  const scratch = await temporaryFiles({});
  const database = new Database(join(scratch, "shop.db"));
  database.exec(`
    create table seen (key text primary key, response blob);
    create table orders (note blob);
    with recursive n(i) as (select 1 union all select i + 1 from n where i < 1000)
    insert into seen select printf('%036d', i), zeroblob(200) from n;
    insert into orders values (zeroblob(1000000));`);
  database.close();
  const { signal } = new AbortController();
  const stage = { target: { file: {}, directory: scratch }, running: { names: { scratch } }, secrets: [], signal };
  expect(await keyStorageOf(stage as unknown as Stage, [], 200, ["seen"])).toMatchObject({
    figures: {
      tables: ["seen"],
      sizes: [{ records: 1000, row: expect.closeTo(250, -2), index: expect.closeTo(50, -2) }],
    },
  });
}, 60_000);
