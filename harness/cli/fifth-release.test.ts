/** Target files, histories, and reports from commit 87ffe7fe must still work. They cover groups, Redis, and calls. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { storedRun } from "../api/stored-run.ts";
import { expectedReport, FIXTURES, unpacked, verdictsIn } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";
import { readTarget } from "../target-file/target-file.ts";

const KEPT = join(FIXTURES, "87ffe7fe");
const RUNS = ["once", "broken-once", "race", "broken-race", "webhooks", "broken-webhooks", "redis", "calls"];

test.each(RUNS)("the report in %s is read whole", async (folder) => {
  const path = await unpacked(join(KEPT, folder), "report.json");
  expect(await readReport(path)).toMatchObject(await expectedReport(path));
});

test.each(RUNS)("the history in %s gets the verdicts of 87ffe7fe", async (folder) => {
  const before = await readReport(await unpacked(join(KEPT, folder), "report.json"));
  const { report } = await storedRun(await unpacked(join(KEPT, folder), "history.ndjson"));
  const ids = new Set(before.invariants.map(({ id }) => id));
  expect(report.verdict).toBe(folder.startsWith("broken") ? "fail" : "pass");
  expect(verdictsIn(report, ids)).toEqual(verdictsIn(before, ids));
  expect(differencesBetween(before, report)).toEqual([]);
  // An unreadable history line would add a note.
  expect(report.notes).toHaveLength(before.notes.length);
  expect(report.watched?.tables).toEqual(before.watched?.tables);
});

test.each(RUNS)("the target file %s.yaml is read", async (name) => {
  await expect(readTarget(join(KEPT, "targets", `${name}.yaml`))).resolves.toHaveProperty("file.start.command");
});
