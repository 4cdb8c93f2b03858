/** Reads the load.json of `--baseline`. */

import { readFile, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { unicodeText } from "../../core/file-encodings.ts";
import { comparedLoad } from "../../load/baseline/compared-load.ts";
import type { Baseline } from "../../load/report/load-baseline.ts";
import type { LoadReport } from "../../load/report/load-report.ts";
import { parsedLoad } from "../../load/report/read-load.ts";
import { REPORT_BYTES_MAX } from "../reports/report-file.ts";
import { writeReportFiles } from "../reports/report-files.ts";
import { shownPath } from "../reports/shown-path.ts";

const COPY = "load-baseline.json";

/**
 * `given` is the baseline file or its folder. `directory` gets the new reports. If they would overwrite the baseline,
 * it is copied there first, and the result names the copy. A failed load must not destroy the baseline, or become the
 * baseline of its own rerun.
 */
export async function readBaseline(given: string, directory: string): Promise<Baseline> {
  const { path, text } = await fileAt(given);
  const before = comparedLoad(reportIn(given, text));
  const [real, replaced] = await Promise.all(
    [path, join(directory, "load.json")].map((one) => realpath(one).catch(() => one)),
  );
  if (real !== replaced) return { file: given, before };
  await writeReportFiles(directory, { [COPY]: text });
  return { file: shownPath(join(directory, COPY)), before };
}

async function fileAt(given: string): Promise<{ readonly path: string; readonly text: string }> {
  try {
    const path = (await stat(given)).isDirectory() ? join(given, "load.json") : given;
    const facts = await stat(path);
    if (facts.isFile() && facts.size <= REPORT_BYTES_MAX) return { path, text: unicodeText(await readFile(path)) };
  } catch (error) {
    throw mistake(given, `the file cannot be read (${messageOf(error)})`);
  }
  throw mistake(given, "found a device or a very large file");
}

function reportIn(given: string, text: string): LoadReport {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw mistake(given, "found a file that is not JSON");
  }
  const { data, error } = parsedLoad(value);
  if (data !== undefined) return data;
  if (typeof value !== "object" || value === null || !("timeline" in value && "load" in value))
    throw mistake(given, "found JSON that is not the report of a load");
  const [issue] = error.issues;
  const where = `${issue?.path.join(".") || "the top level"}: ${issue?.message}`;
  throw mistake(given, `found a report that was changed, or that a later version wrote (${where})`);
}

function mistake(given: string, found: string): Failure {
  return new Failure("usage", `--baseline ${given}: ${found}. Expected the load.json of an earlier load`);
}
