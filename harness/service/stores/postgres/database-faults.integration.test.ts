import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { DatabaseControls, DatabaseError } from "../../../model/run/controls.ts";
import { Reaper } from "../../process/reaper.ts";
import { databaseControls } from "./database-faults.ts";
import { startPostgres } from "./postgres.ts";

const CONFLICT: DatabaseError = { sqlState: "40001", message: "could not serialize access" };
const errors: [string, DatabaseError][] = [
  ["a serialization failure", CONFLICT],
  ["a deadlock", { sqlState: "40P01", message: "deadlock detected" }],
  ["a timeout", { sqlState: "57014", message: "canceling statement due to statement timeout" }],
];

let folder = "";
let reaper: Reaper;
/** The connections of the target. */
let pool: pg.Pool;
let controls: DatabaseControls;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-database-faults-"));
  reaper = new Reaper();
  const postgres = await startPostgres(reaper, folder);
  controls = databaseControls(postgres);
  pool = new pg.Pool({ connectionString: postgres.url, max: 20 });
  await pool.query(`
    create table "Orders" (name text);
    create table keys (name text) partition by list (name);
    create table keys_default partition of keys default`);
});
afterAll(async () => {
  await pool.end();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

const write = (name: string, table = '"Orders"') => pool.query(`insert into ${table} values ($1)`, [name]);

async function namesIn(table: string): Promise<string[]> {
  const { rows } = await pool.query<{ name: string }>(`select name from ${table} order by name`);
  return rows.map(({ name }) => name);
}

async function leftBehind(): Promise<unknown[]> {
  const { rows } = await pool.query("select tgname from pg_trigger where tgname like 'idemproof%'");
  return rows;
}

test.each(errors)("%s hits the next write, once, and its transaction has no effect", async (_, error) => {
  await pool.query('truncate "Orders"');
  const takeBack = await controls.readyToFail(error);
  await write("before");
  const heal = await controls.failOnce();
  await expect(write("struck")).rejects.toMatchObject({ code: error.sqlState, message: error.message });
  await write("after");
  expect(await heal()).toEqual({ hasFired: true, place: expect.stringMatching(/^(an insert|a commit)/) });
  await takeBack();
  expect(await namesIn('"Orders"')).toEqual(["after", "before"]);
});

test("a transaction can fail at its commit, after all of its writes", async () => {
  await pool.query('truncate "Orders"');
  const takeBack = await controls.readyToFail(CONFLICT);
  const client = await pool.connect();
  await client.query("begin isolation level repeatable read");
  await client.query(`insert into "Orders" values ('written')`);
  const heal = await controls.failOnce();
  await expect(client.query("commit")).rejects.toMatchObject({ code: CONFLICT.sqlState });
  client.release();
  expect(await heal()).toEqual({ hasFired: true, place: expect.stringMatching(/^(an insert|a commit)/) });
  await takeBack();
  expect(await namesIn('"Orders"')).toEqual([]);
});

test("one of many writers at once fails, in tables and in partitions", async () => {
  await pool.query('truncate "Orders", keys');
  const takeBack = await controls.readyToFail(CONFLICT);
  const heal = await controls.failOnce();
  const writers = Array.from({ length: 20 }, (_, number) => write(`${number}`, number % 2 ? "keys" : '"Orders"'));
  const settled = await Promise.allSettled(writers);
  expect(settled.filter(({ status }) => status === "rejected")).toHaveLength(1);
  expect(await heal()).toEqual({ hasFired: true, place: expect.stringMatching(/^(an insert|a commit)/) });
  await takeBack();
  expect([...(await namesIn("keys")), ...(await namesIn('"Orders"'))]).toHaveLength(19);
});

test("an error that never fired says so, does not fire later, and leaves no trigger behind", async () => {
  const takeBack = await controls.readyToFail(CONFLICT);
  const heal = await controls.failOnce();
  await pool.query('select from "Orders"');
  expect(await heal()).toEqual({ hasFired: false });
  await write("later");
  await takeBack();
  await write("much later");
  expect(await leftBehind()).toEqual([]);
});

/** Works like a target: commits a claim, then writes the effect and the record in one transaction. */
async function operate(name: string): Promise<void> {
  await pool.query("insert into keys values ($1)", [name]);
  const client = await pool.connect();
  try {
    await client.query("begin");
    await client.query(`insert into "Orders" values ($1), ($2)`, [`${name} a`, `${name} b`]);
    await client.query(`update keys set name = $2 where name = $1`, [name, `${name} done`]);
    await client.query("commit");
  } catch (error) {
    await client.query("rollback");
    throw error;
  } finally {
    client.release();
  }
}

const MOMENTS = [
  [1, "an insert into keys_default", []],
  [2, "a commit, after a write to keys_default", []],
  [3, 'an insert into "Orders"', ["of"]],
  [4, 'an insert into "Orders"', ["of"]],
  [5, "an update of keys_default", ["of"]],
  [6, 'a commit, after a write to "Orders"', ["of"]],
] as const;

test.each(MOMENTS)(
  "moment %d of an operation is %s, and its transaction has no effect",
  async (moment, place, keys) => {
    await pool.query('truncate "Orders", keys');
    const takeBack = await controls.readyToFail(CONFLICT);
    const heal = await controls.failOnce(moment);
    await expect(operate("of")).rejects.toMatchObject({ code: CONFLICT.sqlState });
    expect(await heal()).toEqual({ hasFired: true, place: place });
    expect([await namesIn("keys"), await namesIn('"Orders"')]).toEqual([keys, []]);
    await pool.query("truncate keys");
    await operate("of");
    await takeBack();
    expect([await namesIn("keys"), await namesIn('"Orders"')]).toEqual([["of done"], ["of a", "of b"]]);
    expect(await leftBehind()).toEqual([]);
  },
);

test("an operation has no further moments, and a delete is not one", async () => {
  await pool.query('truncate "Orders", keys');
  const takeBack = await controls.readyToFail(CONFLICT);
  const heal = await controls.failOnce(MOMENTS.length + 1);
  await operate("of");
  await pool.query("delete from keys");
  expect(await heal()).toEqual({ hasFired: false });
  await takeBack();
});

test("a write a moment after the response fails too", async () => {
  const takeBack = await controls.readyToFail(CONFLICT);
  const heal = await controls.failOnce();
  const healed = heal();
  await new Promise((resolve) => setTimeout(resolve, 20));
  await expect(write("late")).rejects.toMatchObject({ code: CONFLICT.sqlState });
  expect(await healed).toEqual({ hasFired: true, place: 'an insert into "Orders"' });
  await takeBack();
});

test("partitions may be made and dropped while triggers are", async () => {
  let isOver = false;
  const comeAndGo = async (name: string): Promise<void> => {
    while (!isOver) {
      await pool.query(`
        create table if not exists ${name} (like keys);
        alter table keys attach partition ${name} for values in ('${name}')`);
      await pool.query(`drop table ${name}`);
    }
  };
  /** Retries after a deadlock, because PostgreSQL may abort either side. */
  const stubborn = (name: string): Promise<void> =>
    comeAndGo(name).catch(async (error: { code?: unknown }) => {
      if (error.code !== "40P01") throw error;
      await pool.query(`drop table if exists ${name}`);
      return stubborn(name);
    });
  const partitions = Promise.all(["one", "other", "third"].map(stubborn));
  try {
    for (let round = 0; round < 10; round += 1) {
      const takeBack = await controls.readyToFail(CONFLICT);
      await takeBack();
    }
  } finally {
    isOver = true;
    await partitions;
  }
  expect(await leftBehind()).toEqual([]);
});

test("a table that becomes a partition while it has triggers can still be written", async () => {
  await pool.query("truncate keys; create table early (like keys)");
  const takeBack = await controls.readyToFail(CONFLICT);
  await pool.query("alter table keys attach partition early for values in ('early')");
  const heal = await controls.failOnce();
  await expect(write("early", "keys")).rejects.toMatchObject({ code: CONFLICT.sqlState });
  expect(await heal()).toEqual({ hasFired: true, place: "an insert into early" });
  await takeBack();
  await write("early", "keys");
  expect(await leftBehind()).toEqual([]);
  await pool.query("drop table early");
});

test("the wait for a transaction that never ends is limited", async () => {
  const takeBack = await controls.readyToFail(CONFLICT);
  const client = await pool.connect();
  await client.query("begin");
  await client.query(`insert into "Orders" values ('forgotten')`);
  await expect(takeBack()).rejects.toMatchObject({ code: "target-lost" });
  await client.query("rollback");
  client.release();
  await takeBack();
  expect(await leftBehind()).toEqual([]);
});

test("statements wait while the tables are locked, and continue afterwards", async () => {
  const heal = await controls.lockTables();
  let isDone = false;
  const waiting = write("waited").then(() => {
    isDone = true;
  });
  await new Promise((resolve) => setTimeout(resolve, 200));
  expect(isDone).toBe(false);
  expect(await heal()).toEqual({ hasFired: true });
  await waiting;
  expect(await namesIn('"Orders"')).toContain("waited");
});

test("a lock that no statement waited for says so", async () => {
  const heal = await controls.lockTables();
  await pool.query("select 1");
  expect(await heal()).toEqual({ hasFired: false });
  await write("free");
});

test("a fault for one kind of write lets all other kinds pass", async () => {
  await pool.query("create table carts (note text, status text)");
  const takeBack = await controls.readyToFail(CONFLICT);
  const kind = { table: "carts", columns: ["status"], isCommit: false };
  const heal = await controls.failOnce(1, { names: [], all: null, unnamed: [], ofJobs: [], kind });
  await write("other table");
  await pool.query("insert into carts values ('new', 'open'); update carts set note = 'changed'");
  await expect(pool.query("update carts set status = 'paid'")).rejects.toMatchObject({ code: CONFLICT.sqlState });
  expect(await heal()).toEqual({ hasFired: true, place: "an update of carts" });
  await takeBack();
});
