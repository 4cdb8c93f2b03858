import { join } from "node:path";
import Database from "libsql";
import { expect, onTestFinished, test } from "vitest";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Environment } from "../../service/environment.ts";
import { STORES } from "../../service/stores/list.ts";
import { MysqlSession } from "../../service/stores/mysql/session.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { seedFor } from "./seed.ts";

const { signal } = new AbortController();
const SCHEMA = [
  "create table users (id int primary key, email varchar(50) not null unique, created_at timestamp not null)",
  `create table wallets (id int primary key, owner int not null, currency char(3) not null, is_open boolean not null,
    balance numeric(10, 2) default 0, reserved_balance int not null, foreign key (owner) references users (id),
    foreign key (owner) references users (id))`,
  "create table products (sku varchar(20) primary key, stock int not null)",
  "insert into products values ('tea', 3)",
  "create table transfers (id int primary key, from_wallet_id int not null, sku varchar(20), amount int not null)",
];
const BODY = { fromWalletId: "first", to: 7, currency: "EUR", amount: 5, items: [{ sku: "tea" }], note: "a gift" };

async function expectSeeded(on: string, url: string, run: (sql: string) => unknown): Promise<void> {
  for (const sql of SCHEMA) await run(sql);
  await using database = await WatchedDatabase.open(url, signal);
  const seedOf = (body: object) =>
    seedFor(
      [givenCandidate({ method: "POST", path: "/pay", headers: {}, body: JSON.stringify(body) }, null)],
      database,
      on,
    );
  const seed = await seedOf(BODY);
  for (const sql of seed?.command.split("\n").slice(1, -1) ?? []) await run(sql);
  const rows = async (sql: string) => (await database.query(sql)).map((row) => Object.values(row).join(" "));
  expect(await rows("select id, currency, reserved_balance from wallets where balance = 10000000 order by 1")).toEqual([
    "1 EUR 0",
    "7 EUR 0",
  ]);
  expect(await rows("select sku, stock from products")).toEqual(["tea 10000000"]);
  expect(await seedOf(BODY)).toBeNull();
  expect(await rows("select id from transfers")).toEqual([]);
  expect(JSON.parse(seed?.samples.get("POST /pay")?.body ?? "")).toEqual({ ...BODY, fromWalletId: 1 });

  // A recording names an asset by the id that it had in another database.
  const [sampled, recorded] = ["1", "2"].map((digit) => `${digit.repeat(8)}-1111-4111-8111-111111111111`);
  await run("create table assets (id varchar(36) primary key, name varchar(9))");
  await run("create table purses (asset_id varchar(36), balance int, foreign key (asset_id) references assets (id))");
  await run(`insert into assets values ('${sampled}', 'gold')`);
  await run(`insert into purses values ('${sampled}', 10000000), ('${sampled}', 10000000)`);
  for (const sql of (await seedOf({ assetId: recorded }))?.command.split("\n").slice(1, -1) ?? []) await run(sql);
  const joined = "select id, name from assets join purses on id = asset_id";
  expect(await rows(joined)).toEqual([`${recorded} gold`, `${recorded} gold`]);
}

async function started(store: string): Promise<string> {
  const folder = await temporaryFiles();
  const start = { env: { PORT: "${port}", DB: `\${${store}}` }, command: misbehaving("none"), replicas: 1 };
  const target = await readTarget(await writeTargetFolder(folder, { start }));
  const options = { stores: STORES, usesLinks: false, logs: folder, secrets: [], signal };
  const environment = await Environment.open(target, { ...options, stage: "calm", onStep: () => undefined });
  onTestFinished(() => environment[Symbol.asyncDispose]());
  return environment.target.databases[store] ?? "";
}

test("SQLite gets the rows that a request names, with their parents and funds, and no others", async () => {
  const file = join(await temporaryFiles(), "app.db");
  const writer = new Database(file);
  onTestFinished(() => void writer.close());
  await expectSeeded("sqlite://${scratch}/app.db", `sqlite://${file}`, (sql) => writer.exec(sql));
});

test("a new row shares the parent that the sample data shares, but gets its own user", async () => {
  const file = join(await temporaryFiles(), "app.db");
  const writer = new Database(file);
  onTestFinished(() => void writer.close());
  writer.exec(`create table users (id text primary key); create table assets (id text primary key);
    create table wallets (id text primary key, owner text not null references users, kind text not null references assets);
    insert into users values ('ann'); insert into assets values ('gold');
    insert into wallets values ('a', 'ann', 'gold'), ('b', 'ann', 'gold')`);
  await using database = await WatchedDatabase.open(`sqlite://${file}`, signal);
  const request = givenCandidate({ method: "POST", path: "/pay", headers: {}, body: '{"walletId":"c"}' }, null);
  const seed = await seedFor([request], database, "sqlite://${scratch}/app.db");
  for (const sql of seed?.command.split("\n").slice(1, -1) ?? []) writer.exec(sql);
  expect(await database.query("select owner, kind from wallets where id = 'c'")).toEqual([
    { owner: "t1", kind: "gold" },
  ]);
});

test("PostgreSQL gets the same rows", async () => {
  const url = await started("postgres");
  await using session = await PostgresSession.open(url);
  await expectSeeded("postgres", url, (sql) => session.query(sql));
});

test("a row of PostgreSQL gets a given id and the values of its enum and its check, and the next row gets another id", async () => {
  const url = await started("postgres");
  await using session = await PostgresSession.open(url);
  await session.query(`create type mandate_status as enum ('it''s new', 'old');
    create table mandates (id int generated always as identity primary key, status mandate_status not null,
      "o'clock" text not null check ("o'clock" in ('one', 'two')))`);
  await using database = await WatchedDatabase.open(url, signal);
  const request = givenCandidate({ method: "POST", path: "/pay", headers: {}, body: '{"mandateId":1}' }, null);
  const seed = await seedFor([request], database, "postgres");
  for (const sql of seed?.command.split("\n").slice(1, -1) ?? []) await session.query(sql);
  await session.query("insert into mandates values (default, 'old', 'two')");
  const rows = await database.query("select * from mandates order by id");
  expect(rows.map((row) => Object.values(row).join())).toEqual(["1,it's new,one", "2,old,two"]);
});

test("MySQL gets the same rows", { tags: "mysql", timeout: 180_000 }, async () => {
  const url = await started("mysql");
  await using session = await MysqlSession.open(url);
  await expectSeeded("mysql", url, (sql) => session.query(sql));
});
