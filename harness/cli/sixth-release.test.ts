/** Users keep the target files, snapshots, histories, and reports of journeys. These come from commit 4f3c183b. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { storedRun } from "../api/stored-run.ts";
import { FIXTURES, unpacked } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";
import { readTarget } from "../target-file/target-file.ts";

const KEPT = join(FIXTURES, "4f3c183b");
const RUNS = ["wallet", "records", "keyed-records", "counts", "defects", "defects-logs"];

test.each(RUNS)("the report in %s is read whole", async (folder) => {
  const path = await unpacked(join(KEPT, folder), "report.json");
  expect(await readReport(path)).toMatchObject(JSON.parse(await readFile(path, "utf8")));
});

test.each(RUNS)("the target file in %s is read with its snapshot", async (folder) => {
  const { file } = await readTarget(join(KEPT, folder, "target.yaml"));
  expect(file.journeys?.["smoke"]).toHaveProperty("saved");
});

test.each(RUNS)("the history in %s gets the verdicts of 4f3c183b", async (folder) => {
  const before = await readReport(await unpacked(join(KEPT, folder), "report.json"));
  const { report } = await storedRun(await unpacked(join(KEPT, folder), "history.ndjson"));
  expect(differencesBetween(before, report)).toEqual([]);
});
