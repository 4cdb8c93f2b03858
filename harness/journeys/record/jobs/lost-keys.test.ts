import { expect, test } from "vitest";
import { isOnlyCleared, losesKey } from "./lost-keys.ts";

test.each([
  [undefined, true],
  [{ id: "1", request: null }, true],
  [{ id: "1", request: "ann:k-7", status: "expired" }, false],
])("a row with a key that becomes %j has lost it: %s", (after, isLost) => {
  expect(losesKey({ before: { id: "1", request: "ann:k-7" }, after }, ["k-7"])).toBe(isLost);
});

test("a job that frees a key and also changes a state is more than a cleanup", () => {
  const before = { request: "k-7", status: "new" };
  expect(isOnlyCleared({ before, after: { request: null, status: "new" } })).toBe(true);
  expect(isOnlyCleared({ before, after: { request: null, status: "expired" } })).toBe(false);
});
