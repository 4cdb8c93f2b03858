import { expect, test } from "vitest";
import * as sql from "./sql.ts";

const BEGIN = "start transaction";
const LOCK = "select * from seats where id = ? for update";
const UNLOCK = "select pg_advisory_unlock(?), clock_timestamp()";
const INSERT = "insert into keys (id) values (?) on conflict do nothing";
const UPSERT = "insert into keys (id) values (?) on conflict (id) do update set n = ? returning id";
const UPDATE = "update seats set owner = ? where id = ?";
const DELETE = "delete from keys";
const SWEEP = "with old as (delete from keys) select ?";
const DEL = "del lock:?";
const ALL = [BEGIN, LOCK, UNLOCK, INSERT, UPSERT, UPDATE, DELETE, SWEEP, DEL];

test.each([
  ["isDataStatement", sql.isDataStatement, [LOCK, UNLOCK, INSERT, UPSERT, UPDATE, DELETE, SWEEP]],
  ["startsTransaction", sql.startsTransaction, [BEGIN]],
  ["changesRows", sql.changesRows, [INSERT, UPSERT, UPDATE, DELETE]],
  ["onlyInserts", sql.onlyInserts, [INSERT]],
  ["deletesRows", sql.deletesRows, [DELETE, SWEEP]],
  ["removesData", sql.removesData, [DELETE, DEL]],
  ["takesLock", sql.takesLock, [LOCK]],
] as const)("%s accepts only its own statements", (_, accepts, expected) => {
  expect(ALL.filter(accepts)).toEqual(expected);
});

test("the clauses of an update end where the next begins", () => {
  expect([sql.setClauseOf(UPDATE), sql.whereClauseOf(UPDATE)]).toEqual(["owner = ?", " id = ?"]);
  expect([sql.setClauseOf(UPSERT), sql.whereClauseOf(DELETE)]).toEqual(["", ""]);
});

test("an upsert is recognised in both dialects", () => {
  const ofMysql = "insert into keys (id) values (?) on duplicate key update n = ?";
  expect([UPSERT, ofMysql, INSERT, UPDATE].map(sql.upsertClauseOf)).toEqual([
    " set n = ?",
    " n = ?",
    undefined,
    undefined,
  ]);
});
