import { expect, test } from "vitest";
import { aroundErrors } from "./around-errors.ts";

test.each([
  ["a b Error c d e", "Error c d"],
  ["a b c d Error", "c d Error"],
  ["a Traceback b c KeyError d", "Traceback b c KeyError"],
  ["a b c d", "a b c d"],
  ["a Error", "a Error"],
])("of the lines %s, three or more stay: %s", (all, kept) => {
  expect(aroundErrors(all.split(" "), 3).join(" ")).toBe(kept);
});
