/** Histories and reports of format 2 must open unchanged, and those of a later format must be refused. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { storedRun } from "../api/stored-run.ts";
import { FIXTURES, unpacked } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";

const KEPT = join(FIXTURES, "format-2", "wallet");

test("the report is read whole", async () => {
  const path = await unpacked(KEPT, "report.json");
  expect(await readReport(path)).toEqual(JSON.parse(await readFile(path, "utf8")));
});

test("the history gets the results of its report", async () => {
  const before = await readReport(await unpacked(KEPT, "report.json"));
  const { report } = await storedRun(await unpacked(KEPT, "history.ndjson"));
  expect(report).toMatchObject({ verdict: "fail", attempts: before.attempts });
  expect(differencesBetween(before, report)).toEqual([]);
});

test.each([
  ["report.json", readReport],
  ["history.ndjson", storedRun],
])("a %s of a later format is refused", async (name, read) => {
  const path = await unpacked(KEPT, name);
  await writeFile(path, (await readFile(path, "utf8")).replace(/"format": ?2/, '"format":3'));
  await expect(read(path)).rejects.toThrow("of format 3, expected at most format 2");
});
