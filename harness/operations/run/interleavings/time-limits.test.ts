import { expect, test } from "vitest";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { hasMetTimeLimit } from "./time-limits.ts";

const STEP = {
  statement: readStatement("select * from keys for update"),
  result: "SELECT 1",
  heldMs: 5,
  leftAfterMs: 0,
};
const NOWAIT = readStatement("select * from keys for update nowait");

test.each([
  ["the database's lock_timeout", { result: "error 55P03: lock timeout" }],
  ["a client that stopped waiting", { heldMs: 400, leftAfterMs: 300 }],
  ["a transaction that was held for seconds", { heldMs: 2_000 }],
])("a server error is explained by %s", (_, step) => {
  expect(hasMetTimeLimit([{ ...STEP, ...step }], true)).toBe(true);
});

test.each([
  ["a short hold", {}],
  ["a lock that the service did not want to wait for", { statement: NOWAIT, result: "error 55P03: no lock" }],
  ["a long hold that ends in a duplicate key", { heldMs: 2_000, result: "error 23505: duplicate key" }],
])("a server error is not explained by %s", (_, step) => {
  expect(hasMetTimeLimit([{ ...STEP, ...step }], true)).toBe(false);
});
