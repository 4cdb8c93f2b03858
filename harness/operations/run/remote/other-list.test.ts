import { expect, test } from "vitest";
import { mayBeCut } from "./other-list.ts";

test.each([
  ["one longer page", { end: "silent", length: 87 }, false],
  ["a shorter page", { end: "silent", length: 7 }, true],
  ["several pages", { end: "proven", length: 87 }, true],
] as const)("a second user's 10 rows are judged beside %s of the first user", (_, first, isCut) => {
  expect(mayBeCut({ end: "open", length: 10 }, first)).toBe(isCut);
});
