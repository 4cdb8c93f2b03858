import { writeFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { redirectWarnings } from "../../../../core/warning.ts";
import { Reaper } from "../../../../service/process/reaper.ts";
import { startPostgres } from "../../../../service/stores/postgres/postgres.ts";
import { withDatabase } from "../../../../service/stores/postgres/server-session.ts";
import { PostgresSession } from "../../../../service/stores/postgres/session.ts";
import { SuiteDatabase } from "./suite-database.ts";

const STATE = `select array(select (datname, datdba, datallowconn, datacl)::text from pg_database order by 1) as databases,
  array(select rolname::text from pg_roles order by 1) as roles`;
const SCHEMA = `create schema shop; create type shop.state as enum ('new'); create type pair as (a int);
  create table shop.orders (id serial, number int generated always as identity, state shop.state) partition by list (id);
  create table rest partition of shop.orders default; create view totals as select 1;
  create function one() returns int language sql as 'select 1'`;
const RESET =
  "drop table rest, shop.orders; drop view totals; drop function one; drop type pair, shop.state; drop schema shop";
const LOCK = "update pg_database set datallowconn = false where datname = 'shop_test'";

const reaper = new Reaper();
let server: string;

beforeAll(async () => {
  server = (await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"))).url;
  for (const [name, rights] of Object.entries({
    chief: "superuser",
    manager: "createdb createrole",
    plain: "createdb",
  }))
    await run(server, `create role ${name} login password 'p@ss' ${rights}`);
  await run(server, "create database shop_test owner manager");
  await run(
    server,
    `create role tenant admin manager; create role stranger; create role reader login;
    create role keeper; create role deputy in role keeper`,
  );
  await run(server, "create database kept owner keeper");
  const rules = `host all ${new URL(server).username} all trust\nhost all all all scram-sha-256\n`;
  await writeFile((await run(server, "show hba_file"))[0].hba_file, rules);
  await run(server, "select pg_reload_conf()");
});
afterAll(() => reaper[Symbol.asyncDispose]());

test.each(["chief", "manager"])("PostgreSQL keeps a suite from the other databases of the user %s", (user) =>
  asSuite(user, SCHEMA, async (url) => {
    for (const sql of [LOCK, "drop database shop_test", "alter role plain nologin"])
      await expect(run(url, sql)).rejects.toThrow(/permission denied|must be owner/);
    for (const own of [url, withDatabase(url, "shop_test")]) await run(own, RESET);
    await run(url, "create database fixed_name is_template true");
    await run(withDatabase(url, "fixed_name"), SCHEMA);
  }),
);

test("a suite finds the extensions of the service, and can create them again", () =>
  asSuite("chief", "create extension pageinspect", async (url) => {
    await run(url, "select 'page_header'::regproc; set session_replication_role = replica");
    await run(url, "drop schema public cascade; create schema public; -- it's needed\nCREATE EXTENSION pageinspect");
    await run(url, "create database empty");
    await run(withDatabase(url, "empty"), 'create extension if not exists "pageinspect"; drop extension pageinspect');
    expect(await run(url, "select 'a; create extension b' as text")).toEqual([{ text: "a; create extension b" }]);
  }));

test("only the start of a statement is rewritten", () =>
  asSuite("chief", "create table files (extension text)", async (url) => {
    await run(url, "alter table files alter extension set not null; alter table files /* ; */ drop extension cascade");
    await run(url, "do $$ begin if true then create extension pageinspect; end if; end $$");
  }));

test("a suite can switch the triggers of a foreign key off and on", () =>
  asSuite(
    "chief",
    'create table "Order lines" (id int primary key, parent int references "Order lines")',
    async (url) => {
      const orphan = (id: number) => `insert into "Order lines" values (${id}, 9)`;
      await run(url, `ALTER TABLE public."Order lines" DISABLE TRIGGER ALL;${orphan(1)}`);
      await run(url, '/* reset */ alter table if exists only "Order lines" enable trigger all -- done');
      await expect(run(url, orphan(2))).rejects.toThrow("foreign key");
    },
  ));

test.each(["chief", "manager"])(
  "a suite of %s can become a role of its tables, unless that role reaches further",
  (user) =>
    asSuite(user, "create table notes (); grant select on notes to tenant, keeper, deputy, reader", async (url) => {
      await run(url, "set role tenant; select from notes");
      for (const role of ["keeper", "deputy", "reader", "stranger", user])
        await expect(run(url, `set role ${role}`)).rejects.toThrow("permission denied");
    }),
);

test("the password of the role expires within a day", () =>
  asSuite("manager", "", async (url) => {
    const sql = "select from pg_roles where rolname = session_user and rolvaliduntil <= now() + interval '1 day'";
    expect(await run(url, sql)).toHaveLength(1);
  }));

test("without the right to create a role, a filter protects the server, and the run says so", async () => {
  const warnings: string[] = [];
  using _ = redirectWarnings((text) => warnings.push(text));
  await asSuite("plain", SCHEMA, async (url) => {
    await expect(run(url, LOCK)).rejects.toThrow("Idemproof refused");
    await run(url, RESET);
  });
  expect(warnings.join()).toContain("Only a filter of statements");
});

/** Runs the suite twice with a reset between, and expects the server to end as it began. */
async function asSuite(username: string, migration: string, suite: (url: string) => Promise<void>): Promise<void> {
  const before = await run(server, STATE);
  {
    await using own = new Reaper();
    using database = new SuiteDatabase({
      kind: "url",
      url: Object.assign(new URL(server), { username, password: "p@ss" }).href,
    });
    const store = database.options.stores.find(({ id }) => id === "postgres") ?? expect.unreachable();
    const options = { ...database.options, signal: new AbortController().signal };
    const { url } = await store.start(own, await own.makeDirectory("idemproof-test-"), options as never);
    await run(url, migration);
    for (const _ of [1, 2]) await database.reset().then(() => suite(url));
  }
  expect(await run(server, STATE)).toEqual(before);
}

async function run(url: string, sql: string) {
  await using session = await PostgresSession.open(url);
  return (await session.query(sql)).rows;
}
