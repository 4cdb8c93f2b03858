import { expect, test } from "vitest";
import { allRepairs } from "../../operations/report/advice/repairs/list.ts";
import { fittedToStatements } from "./without-sql.ts";

const NEEDS_SQL = /unique (index|constraint)|for update/;

test("no repair advises a unique index or a row lock to a service that uses only Redis", () => {
  expect(allRepairs.some(({ text }) => NEEDS_SQL.test(text))).toBe(true);
  for (const repair of allRepairs)
    expect(Object.values(fittedToStatements(repair, ["get keys:?", "set keys:? ?"])).join()).not.toMatch(NEEDS_SQL);
});

test("one SQL statement keeps each repair as it is", () => {
  for (const repair of allRepairs)
    expect(repair).toMatchObject(fittedToStatements(repair, ["get keys:?", "insert into orders values (?)"]));
});
