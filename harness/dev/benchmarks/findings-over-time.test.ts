import { join } from "node:path";
import { expect, test } from "vitest";
import { FIXTURES, unpacked } from "../testing/released-files.ts";
import { findingsOverTime } from "./findings-over-time.ts";

test("each finding of a stored run gets the play that confirmed it, the earliest first", async () => {
  const { findings, end } = await findingsOverTime(
    await unpacked(join(FIXTURES, "7ec009f5", "defects"), "history.ndjson"),
  );
  const plays = [0, ...findings.map((one) => one.plays), end.plays];
  expect(findings.length).toBeGreaterThan(1);
  expect(plays).toEqual([...new Set(plays)].sort((one, other) => one - other));
});
