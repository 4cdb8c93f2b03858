/** Target files, snapshots, histories, and reports of journeys from commit 4f3c183b must still work. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { storedRun } from "../api/stored-run.ts";
import { expectedReport, FIXTURES, unpacked } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";
import { comparedWith, knownFileOf } from "../report/known.ts";
import type { Report } from "../report/report.ts";
import { readTarget } from "../target-file/target-file.ts";

const KEPT = join(FIXTURES, "4f3c183b");
const RUNS = ["wallet", "records", "keyed-records", "counts", "defects", "defects-logs"];

test.each(RUNS)("the report in %s is read whole", async (folder) => {
  const path = await unpacked(join(KEPT, folder), "report.json");
  expect(await readReport(path)).toMatchObject(await expectedReport(path));
});

test.each(RUNS)("the target file in %s is read with its snapshot", async (folder) => {
  const { file } = await readTarget(join(KEPT, folder, "target.yaml"));
  expect(file.journeys?.["smoke"]).toHaveProperty("saved");
});

/** The routes that wrongly passed in that release, with their results today. All failures stay the same. */
const CORRECTED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  records: { "POST /payouts": "inconclusive", "POST /logins": "skip", "GET /schedule": "skip" },
  counts: { "PUT /nicks": "inconclusive", "POST /logins": "skip" },
  defects: { "POST /comments": "skip", "POST /rooms": "skip" },
  "defects-logs": { "POST /notices": "inconclusive", "POST /cards": "inconclusive" },
};

test.each(RUNS)("the history in %s gets the results of 4f3c183b, apart from corrected passes", async (folder) => {
  const before = await readReport(await unpacked(join(KEPT, folder), "report.json"));
  const { report } = await storedRun(await unpacked(join(KEPT, folder), "history.ndjson"));
  const resultsIn = ({ routes = [] }: Report) => Object.fromEntries(routes.map(({ route, result }) => [route, result]));
  expect(resultsIn(report)).toEqual({ ...resultsIn(before), ...CORRECTED[folder] });
  const isOfFailures = (line: string): boolean =>
    !/^(verdict: pass -> inconclusive|routes|keys|open questions|repairs: \(none\))/.test(line);
  expect(differencesBetween(before, report).filter(isOfFailures)).toEqual([]);
  expect(comparedWith(report, [knownFileOf([before])])).toMatchObject({ new: [], fixed: [] });
  expect(report.verdict).toBe(folder === "records" ? "inconclusive" : before.verdict);
});
