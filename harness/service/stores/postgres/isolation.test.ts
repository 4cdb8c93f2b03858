import { expect, test } from "vitest";
import { readStatement } from "../../store-proxy/statement.ts";
import { Isolation } from "./isolation.ts";

function levelsOf(login: string, ...statements: readonly string[]): readonly (string | undefined)[] {
  const isolation = new Isolation();
  isolation.login(login);
  return statements.map((sql) => isolation.levelOf(readStatement(sql), sql));
}

test("the level of a transaction lasts until its commit", () => {
  const levels = levelsOf("", "BEGIN", "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "commit", "begin");
  expect(levels).toEqual([undefined, "serializable", "serializable", undefined]);
});

test("the level of a session comes back after a transaction with another one", () => {
  const login = "options\0-c default_transaction_isolation=repeatable\\ read\0";
  const set = "set default_transaction_isolation to 'serializable'";
  const levels = levelsOf(login, "begin isolation level read committed", "commit", "begin", "commit", set, "begin");
  expect(levels).toEqual([undefined, undefined, "repeatable read", "repeatable read", "serializable", "serializable"]);
});

test("a value that looks like a level changes nothing", () => {
  expect(levelsOf("", "insert into notes values ('isolation level serializable')")).toEqual([undefined]);
});
