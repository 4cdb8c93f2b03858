/** Histories and reports from commit 9567da2 must still work. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { idemproof } from "../dev/testing/command.ts";
import { FIXTURES, verdictsIn } from "../dev/testing/released-files.ts";

const KEPT = join(FIXTURES, "9567da2");

test.each(["interleavings", "known", "client"])("the history in %s gets the verdicts of 9567da2", async (folder) => {
  const { stdout, stderr } = await idemproof(["check", join(KEPT, folder, "history.ndjson"), "--json"]);
  expect(stdout, stderr).not.toBe("");
  const before = await readReport(join(KEPT, folder, "report.json"));
  const ids = new Set(before.invariants.map(({ id }) => id));
  expect(verdictsIn(JSON.parse(stdout), ids)).toEqual(verdictsIn(before, ids));
});
