import { expect, test } from "vitest";
import type { Row, TableState } from "../../model/run/store-state.ts";
import type { ChangedRow, Checkpoint } from "../play/state/checkpoint.ts";
import { amountsAmong, runningSumsOf } from "./booked-numbers.ts";

const tableOf = (...rows: readonly Row[]): TableState => ({
  key: ["nr"],
  rows: new Map(rows.map((row, at) => [String(at + 1), row])),
});
const changed = (after: Row, before?: Row) =>
  ({ place: "buch", id: "9", table: tableOf(), before, after }) as ChangedRow;

test.each<[string, boolean, number, ChangedRow, string[]]>([
  ["a small step that the request sends", true, 3, changed({ rest: "5" }, { rest: "8" }), ["3"]],
  ["a small step that no request sends", false, 2, changed({ lage: "3" }, { lage: "1" }), []],
  ["a step of 1", false, 1, changed({ folge: "41" }, { folge: "40" }), ["1"]],
  ["a large step in cents", true, 1999, changed({ stand: "80.01" }, { stand: "100" }), []],
  ["a number that is sent and stored", true, 450, changed({ wert: "450" }), ["450"]],
  ["the id of a row", false, 450, changed({ nr: "450" }), ["450"]],
])("%s is an amount: %s", (_, isAmount, value, row, sent) => {
  expect(amountsAmong([row], sent)(value)).toBe(isAmount);
});

test("a running sum continues its column, also if no row is updated", () => {
  const tables = new Map([["buch", tableOf({ wert: "1000", danach: "1000" }, { wert: "-200", danach: "800" })]]);
  const before = { states: [{ tables }] } as unknown as Checkpoint;
  expect(runningSumsOf(changed({ wert: "-300", danach: "500" }), before)).toEqual(["danach"]);
  expect(runningSumsOf(changed({ wert: "-300", danach: "77" }), before)).toEqual([]);
});
