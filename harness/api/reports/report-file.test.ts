import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { readReport } from "./report-file.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-report-file-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each(["utf8", "utf16le"] as const)("a report saved as %s with a byte order mark is read", async (encoding) => {
  const original = join(FIXTURES, "9567da2", "known", "report.json");
  const saved = join(directory, `${encoding}.json`);
  writeFileSync(saved, `\ufeff${readFileSync(original, "utf8")}`, encoding);
  expect(await readReport(saved)).toEqual(await readReport(original));
});
