import { expect, test } from "vitest";
import { deleteStatementsIn } from "./cleanup-in-code.ts";
import { collectsKey, ranksKeys } from "./counted-cleanup.ts";

const cells = { id: "17", userId: "3", token: "k-1", created: "1799535600" };

test.each([
  ["select count(*) from keys", true],
  ['select count(*) as total from "keys" where "userId" = $1', true],
  ["select id from keys order by id desc limit ? offset ?", true],
  ["delete from keys where id <= $1", true],
  ["insert into keys (id, token) values (nextval(?), $1) on conflict (id) do update set token = $1", true],
  ["insert into keys (token) values ($1) on conflict (token) do update set token = excluded.token", false],
  ["select count(*) from keys where token = $1", false],
  ["select id from keys where keys.token in ($1) limit $2 offset $3", false],
  ["delete from keys where created < $1", false],
  ["delete from keys where id = $1", false],
  ["select * from keys where id < $1", false],
  ["select count(*) from api_keys", false],
])("`%s` may serve a cap on keys: %s", (statement, isSign) => {
  expect(ranksKeys(statement, { table: "keys", cells, keyColumns: ["token"] })).toBe(isSign);
});

test("under an unknown hash, any comparison may select one key", () => {
  const row = { table: "keys", cells, keyColumns: [] };
  expect(
    ["select count(*) from keys", "select count(*) from keys where h = ?"].map((one) => ranksKeys(one, row)),
  ).toEqual([true, false]);
});

test.each([
  ["redis:order", { key: "order", value: "k-1" }, true],
  ["redis:seen", { key: "seen", member: "pay:k-1" }, true],
  ["redis:pay:*", { key: "pay:k-1", value: "k-1" }, false],
  ["redis:latest", { key: "latest", value: "payment 7" }, false],
  ["keys", { token: "k-1" }, false],
])("%s with %j collects the keys: %s", (place, after, isCollected) => {
  expect(collectsKey({ place, after }, "k-1")).toBe(isCollected);
});

test("a deletion by position is found in the source too", () => {
  const source = 'if (id % 100 === 0) await db.query("DELETE FROM keys WHERE id <= $1", [id - 100]);';
  const row = { table: "keys", cells, keyColumns: ["token"] };
  expect(deleteStatementsIn(source, "keys").map((one) => ranksKeys(one, row))).toEqual([true]);
});
