import { expect, test } from "vitest";
import { Keyspace } from "./keyspace.ts";
import { apply } from "./writes.ts";

test("under a load, it forgets old keys and keeps those that are still written", () => {
  const keys = new Keyspace([], 100);
  const kindsOf = (line: string): string[] => {
    apply(keys, line.split(" "), 0);
    return keys.takeChanges().map(({ kind }) => kind);
  };
  for (let number = 0; number < 1_000; number += 1) {
    for (const line of [`SET receipt:${number} x`, `XADD ledger ${number}-0 sum 1`, `RPUSH recent ${number}`])
      expect(kindsOf(line)).toEqual(["insert"]);
    expect(kindsOf("INCR balance:1")).toEqual([number === 0 ? "insert" : "update"]);
  }
  const entries = keys.keys().flatMap((key) => keys.find(key) ?? []);
  expect(entries.reduce((sum, { rows }) => sum + rows.size, 0)).toBeLessThanOrEqual(200);
  expect(keys.find("recent")?.order.length).toBe(keys.find("recent")?.rows.size);
  expect(keys.find("balance:1")?.rows.get("")?.["value"]).toBe("1000");
});

test("under any prefix, a job of BullMQ is a row, and the keys that follow from it are none", () => {
  const keys = new Keyspace([], 100);
  const tablesOf = (...lines: string[]): string[] => {
    for (const line of lines) apply(keys, line.split(" "), 0);
    return [...new Set(keys.takeChanges().map(({ table }) => table.name))];
  };
  tablesOf("INCR {shop}:pay:id", "HSET {shop}:pay:meta opts.maxLenEvents 10000");
  expect(tablesOf("INCR {shop}:pay:id", "LPUSH {shop}:pay:wait a", "SET {shop}:pay:a:lock x")).toEqual([]);
  expect(tablesOf("HSET {shop}:pay:a name book data {} opts {} timestamp 1")).toEqual(["redis:{shop}:pay:*"]);
  expect(tablesOf("INCR {shop}:invoices:id")).toEqual(["redis:{shop}:invoices:id"]);
});
