import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { readKnown, readReport } from "./report-file.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-report-file-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each(["utf8", "utf16le"] as const)("a report saved as %s with a byte order mark is read", async (encoding) => {
  const original = join(FIXTURES, "9567da2", "known", "report.json");
  const saved = join(directory, `${encoding}.json`);
  writeFileSync(saved, `\ufeff${readFileSync(original, "utf8")}`, encoding);
  expect(await readReport(saved)).toEqual(await readReport(original));
});

test.each([
  ["", "1:1: found an empty file, expected a known.json"],
  ["\ufeff \r\n", "1:1: found an empty file"],
  ["{}", '1:1: found no key "failures"'],
  ["[]", '1:1: found no key "failures"'],
  ['{ "format": 1, "fail', '1:1: found no key "failures"'],
  ['```json\n{ "format": 1, "failures": [] }\n```', "1:1: found a Markdown fence"],
  ['The report:\n```json\n{ "format": 1, "verdict": "fail" }\n```', "2:1: found a Markdown fence"],
])("the known failures %j are refused with the file, the mistake, and the remedy", async (text, mistake) => {
  const path = join(directory, "known.json");
  writeFileSync(path, text);
  await expect(readKnown(path)).rejects.toThrow(`${path}:${mistake}`);
  await expect(readKnown(path)).rejects.toThrow("idemproof accept all");
});
