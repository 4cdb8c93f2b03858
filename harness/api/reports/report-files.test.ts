import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { emptyOf, RUN_FILES } from "../../history/report-directory.ts";
import { storedRun } from "../stored-run.ts";
import { writeReportFiles } from "./report-files.ts";
import { saveReports, saveReportsWith } from "./save-reports.ts";

const HISTORY = join(FIXTURES, "format-1", "fail", "history.ndjson");
const { report, judgement } = await storedRun(HISTORY);

function broken(): never {
  throw new Error("planted");
}

test("a run replaces and removes the reports of an earlier one, and leaves the user's other files", async () => {
  const directory = await temporaryFiles({ "notes.md": "mine" });
  await saveReports(report, judgement, directory, HISTORY);
  await saveReports(report, judgement, directory, HISTORY);
  await emptyOf(directory, RUN_FILES);
  expect(await readdir(directory)).toEqual(["notes.md"]);
});

test("no report is written into a folder with the user's own report.md", async () => {
  const directory = await temporaryFiles({ "report.md": "# Notes on Idemproof" });
  await expect(saveReports(report, judgement, directory, HISTORY)).rejects.toThrow("did not write its report.md");
  expect(await readdir(directory)).toEqual(["report.md"]);
});

test("a page that fails gives a warning, and shows the report as text", async () => {
  const warnings: string[] = [];
  using _ = redirectWarnings((text) => warnings.push(text));
  const directory = await temporaryFiles();
  await saveReportsWith(report, directory, broken);
  expect(warnings.join()).toMatch(/report\.html could not be made: .*planted/);
  expect(await readFile(join(directory, "report.html"), "utf8")).toContain(`${report.target}: fail`);
  await emptyOf(directory, RUN_FILES);
});

test("a reporter of JSON that fails is an error, leaves no earlier result, and costs no other file", async () => {
  const directory = await temporaryFiles({ "summary.json": '{"format":1,"passed":true}' });
  await expect(writeReportFiles(directory, { "summary.json": broken, "report.md": "text" })).rejects.toThrow("planted");
  expect(await readdir(directory)).toEqual(["report.md"]);
});
