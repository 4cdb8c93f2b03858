import { expect, test } from "vitest";
import { errorsBefore } from "./log-errors.ts";

test("a JSON log with numbered levels has its errors from level 50", () => {
  const lines = ['{"level":30,"msg":"listening"}', '{"level":50,"msg":"the bank sent 200, expected 201"}'];
  expect(errorsBefore(lines, [])).toEqual(lines.slice(1));
});
