import { expect, test } from "vitest";
import type { Row, TableState } from "../../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../../model/run/table-state.ts";
import { withShiftedTimes } from "./stored-times.ts";

const NOW = "2031-05-06 10:20:30.5+00";
const OLDER = "2031-05-06 10:19:25.5+00";

function aged(row: Row, schema: Partial<TableState> = {}): Row | undefined {
  const tables = new Map([["passes", { ...tableOf([row], []), ...schema }]]);
  const shift = { seconds: -65, since: undefined, isDeep: true, moves: () => true };
  return rowsOf(withShiftedTimes({ tables, counters: new Map() }, shift).tables.get("passes"))[0];
}

test("a time in a unique key or a foreign key stays, while a lease with the same value ages", () => {
  const schema = { unique: ["slot"], types: { batch: "id" } } as const;
  expect(aged({ slot: NOW, batch: NOW, locked_at: NOW }, schema)).toEqual({ slot: NOW, batch: NOW, locked_at: OLDER });
});

test.each([
  "2031-05-06 00:00:00+00",
  "2031-05-05T18:15:00.000Z",
  "2031-05-06 23:59:59.999999",
  "1935792000",
  "1935792000000",
  '{"day":"2031-05-06T10:00:00Z"}',
])("%s is the start or the end of a period, and stays", (day) => {
  expect(aged({ day })).toEqual({ day });
});

test.each(["2031-05-06 10:00:00.013+00", "1935792000013", "2031-05-06 10:01:00"])("the stamp %s ages", (at) => {
  expect(aged({ at })).not.toEqual({ at });
});
