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
