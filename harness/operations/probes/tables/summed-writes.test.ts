import { expect, test } from "vitest";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";
import { addChangedColumns } from "./summed-writes.ts";

const table = { name: "transfers", columns: { after: "other" }, primaryKey: [], references: {} } as const;
const INSERT: RowChange = { table, kind: "insert", before: null, after: { after: null } };
const updateFrom = (after: string | null): RowChange => ({
  table,
  kind: "update",
  before: { after },
  after: { after: "900" },
});

function isChanged(...changes: readonly RowChange[]): boolean {
  const names = new Set<string>();
  addChangedColumns(names, [{ position: 1n, fromMs: 0, atMs: 0, changes }]);
  return names.has("transfers.after");
}

test("a number that completes a new row is no sum, and one that changes is", () => {
  expect(isChanged(INSERT, updateFrom(null))).toBe(false);
  expect(isChanged(INSERT, updateFrom("0"))).toBe(true);
  expect(isChanged(updateFrom(null))).toBe(true);
});
