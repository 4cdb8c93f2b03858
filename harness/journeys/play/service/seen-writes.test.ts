import { expect, test } from "vitest";
import { EMPTY_CATALOGUE, type TableLink } from "../../../service/store-proxy/catalogue.ts";
import { COMMIT, readStatement } from "../../../service/store-proxy/statement.ts";
import { SeenWrites } from "./seen-writes.ts";

const CHANGE = { store: "postgres", table: "wallets", since: 10 };
const links: TableLink[] = [
  { table: "credits", use: "writes", other: "*" },
  { table: "users", use: "writes", other: "wallets" },
];

function explains(sql: string, result = "", { at = 11, database = "postgres" } = {}): boolean {
  const seen = new SeenWrites();
  seen.note({ database, isInTransaction: false }, readStatement(sql), result, at);
  return (
    seen.names(CHANGE) || seen.mayReach(CHANGE, { ...EMPTY_CATALOGUE, links }, ["wallets", "credits", "users", "jobs"])
  );
}

test.each([
  ["update wallets set n = 1", "UPDATE 1"],
  ["with one as (update wallets set n = 1) select from jobs", "SELECT 0"],
  ["insert into credits values (1)", "INSERT 0 1"],
  ["delete from users", "DELETE 1"],
  ["update a_view set n = 1", "UPDATE 1"],
  ["select pay()", "SELECT 1"],
])("`%s` explains a changed wallet", (sql, result) => {
  expect(explains(sql, result)).toBe(true);
});

test("a read, an idle poll, another table, another store, and an earlier write explain nothing", () => {
  expect(explains("select * from wallets for update")).toBe(false);
  expect(explains("update wallets set n = 1", "UPDATE 0")).toBe(false);
  expect(explains("insert into jobs values (1)")).toBe(false);
  expect(explains("select pay()", "", { database: "mysql" })).toBe(false);
  expect(explains("update wallets set n = 1", "", { at: 9 })).toBe(false);
});

test("a write counts until its commit, and no longer", () => {
  const [seen, session] = [new SeenWrites(), { database: "postgres", isInTransaction: true }];
  seen.note(session, readStatement("update wallets set n = 1"), "", 5);
  session.isInTransaction = false;
  for (const at of [11, 20]) seen.note(session, COMMIT, "", at);
  expect([10, 15].map((since) => seen.names({ ...CHANGE, since }))).toEqual([true, false]);
});
