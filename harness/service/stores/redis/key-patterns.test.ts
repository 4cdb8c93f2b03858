import { expect, test } from "vitest";
import { KeyPatterns } from "./key-patterns.ts";

const UUID = "abcdefab-7d1e-4c57-9a55-0d6a4f6b1e01";

test.each([
  ["balance:42", "balance:*"],
  ["user:42:balance", "user:*:balance"],
  [`idem:POST:/orders:${UUID}`, "idem:POST:/orders:*"],
  ["rl:::ffff:127.0.0.1", "rl:::ffff:*"],
  ["session:aBcDeFgHiJkLmNoP", "session:*"],
  ["mail:ann@example.com", "mail:*"],
  ["balance_42", "balance_*"],
  [`paid-order-${UUID}`, "paid-order-*"],
  [UUID, "*"],
  ["stats:orderCount", "stats:orderCount"],
  ["balance:Alice", "balance:*"],
  ["balance_alice", "balance_*"],
])("the key %s has the pattern %s", (key, pattern) => {
  expect(new KeyPatterns(["alice"]).patternOf(key, "string")).toBe(pattern);
});

test("an id without a digit joins the other ids, but a counter beside them does not", () => {
  const patterns = new KeyPatterns([]);
  expect(patterns.patternOf("order:k3j9x0qa", "hash")).toBe("order:*");
  expect(patterns.patternOf("order:kwjzxpqa", "hash")).toBe("order:*");
  expect(patterns.patternOf("order:counter", "number")).toBe("order:counter");
  expect(patterns.patternOf("order:meta", "hash")).toBe("order:meta");
});

test.each([
  ["idem:at-once-48764f9b966a:body", "idem:*"],
  ["idem:plain-first-48764f9b966a:meta:lock", "idem:*:lock"],
  ["idem:plain-first-48764f9b966a:lock:lock", "idem:*:lock"],
  ["idem:plain-first-48764f9b966a:lock", "idem:*:lock"],
  ["suffix-first-48764f9b966a:hash", "*"],
  ["idem:at-once-48764f9b966a:seen", "idem:*:seen"],
  [`idem:${UUID}:body`, "idem:*:body"],
])("only a suffix that the service adds makes a table: %s is a row of %s", (key, pattern) => {
  const patterns = new KeyPatterns([]);
  for (const usual of [`idem:${UUID}`, `idem:${UUID}:lock`, UUID]) patterns.patternOf(usual, "string");
  expect(patterns.patternOf(key, "string")).toBe(pattern);
});
