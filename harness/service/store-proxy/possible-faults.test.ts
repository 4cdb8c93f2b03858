import { expect, test } from "vitest";
import { type SnapshotLevel, sqlFaults } from "./possible-faults.ts";
import { readStatement } from "./statement.ts";

const CASES: readonly (readonly [sql: string, level: SnapshotLevel | undefined, faults: string])[] = [
  ["update accounts set balance = 1", undefined, "write-refused deadlock"],
  ["select transfer(1, 2)", undefined, "write-refused deadlock"],
  ["select 1 from accounts for update", undefined, "deadlock"],
  ["select pg_advisory_xact_lock(1)", undefined, "deadlock"],
  ["select 1 from jobs for update skip locked", undefined, ""],
  ["select pg_try_advisory_xact_lock(1)", undefined, ""],
  ["select get_lock('a', 1)", undefined, ""],
  ["select 1 from accounts", "repeatable read", ""],
  ["insert into orders values (1)", "repeatable read", "write-refused deadlock"],
  ["select 1 from accounts for update", "repeatable read", "deadlock serialization-failure"],
  ["commit", "repeatable read", "write-refused"],
  ["select 1 from accounts", "serializable", "serialization-failure"],
  ["commit", "serializable", "write-refused serialization-failure"],
  ["rollback", "serializable", ""],
];

test.each(CASES)("`%s` at the level %s can get only: %s", (sql, level, faults) => {
  expect(sqlFaults(readStatement(sql), level).join(" ")).toBe(faults);
});
