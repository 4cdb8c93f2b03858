import { expect, test } from "vitest";
import type { Commit } from "../../../service/stores/changes/change-log.ts";
import { withoutExpiring } from "./expiring-rows.ts";

const shape = { columns: {}, primaryKey: ["key"], references: {} };
const commit: Commit = {
  position: 1n,
  fromMs: 0,
  atMs: 0,
  changes: [
    { table: { ...shape, name: "redis:used:*", isTemporary: true }, kind: "insert", before: null, after: {} },
    { table: { ...shape, name: "orders" }, kind: "insert", before: null, after: {} },
  ],
};

test.each([
  [[], ["orders"]],
  [["redis:other:*.value"], ["orders"]],
  [["redis:used:*"], ["redis:used:*", "orders"]],
  [["redis:used:*.value"], ["redis:used:*", "orders"]],
])("with tables.count %j a group sees the changes of %j", (counted, seen) => {
  expect(withoutExpiring([commit], counted)[0]?.changes.map(({ table }) => table.name)).toEqual(seen);
});
