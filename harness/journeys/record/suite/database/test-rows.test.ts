import { expect, test } from "vitest";
import { rowOf } from "./test-rows.ts";

test("the text of a row keeps null, empty texts, quotes, and backslashes apart", () => {
  const row = rowOf(String.raw`(,"","a ""b"", (c) \\",7,)`, ["a", "b", "c", "d", "e"]);
  expect(row).toEqual({ a: null, b: "", c: 'a "b", (c) \\', d: "7", e: null });
});
