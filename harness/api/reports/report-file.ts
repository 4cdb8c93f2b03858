/** Reads the report.json of an earlier run, and finds a violation in it. */

import { readFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import { Failure, messageOf } from "../../core/fail.ts";
import { unicodeText } from "../../core/file-encodings.ts";
import { isMap, parseJson } from "../../core/json.ts";
import { looseJson } from "../../core/json-comments.ts";
import { warn } from "../../core/warning.ts";
import { KNOWN_FORMAT, type KnownFile, knownFileSchema } from "../../report/known-file.ts";
import { joinedReport } from "../../report/parts/join-reports.ts";
import { REPORT_FORMAT, type Report, type ReportedViolation, reportSchema } from "../../report/report.ts";
import { format1Report } from "../../report/upgrade/report.ts";
import { refuseLaterFormat } from "../../target-file/later-format.ts";
import { editedJson } from "../../target-file/text/json-file.ts";
import { hiddenCharactersIn } from "./hidden-characters.ts";

/**
 * The largest file that is read as a report. Real reports are smaller, because they list only a few violations per
 * invariant.
 */
export const REPORT_BYTES_MAX = 64 * 1024 * 1024;
/** The schema of each format. All of them give a report of today's format. */
const SCHEMAS = new Map<number, z.ZodType<Report>>([
  [1, format1Report],
  [REPORT_FORMAT, reportSchema],
]);
/** Matches a Markdown code fence. A file with one goes to `editedJson`, whose error gives the line number. */
const FENCE = /^ *(```|~~~)/m;
const WRITE_AGAIN = "delete it and write it again with `idemproof accept all`";

export async function readReport(path: string): Promise<Report> {
  return reportIn(path, jsonIn(path, await textOf(path)));
}

/** Joins the reports of all parts, as the run has printed them. */
export async function readWholeReport(path: string): Promise<Report> {
  const first = await readReport(path);
  const parts = (first.whole?.parts ?? []).map(async ({ name, folder, result }) => {
    const report = result === "untested" ? undefined : await readReport(join(dirname(path), folder, basename(path)));
    return { name, folder, report };
  });
  return parts.length === 0 ? first : joinedReport(await Promise.all(parts), "");
}

/** Reads a file for `--known`, which is a report.json or a known.json. */
export async function readKnown(path: string): Promise<Report | KnownFile> {
  return knownIn(path, await textOf(path));
}

export function knownIn(path: string, text: string): Report | KnownFile {
  const value = parseJson(text);
  const has = (key: string): boolean => (isMap(value) ? key in value : new RegExp(`"${key}"\\s*:`).test(text));
  if (!has("verdict")) refuseLaterFormat(path, looseJson(text), KNOWN_FORMAT);
  if (!has("failures") && !FENCE.test(text)) {
    if (has("verdict")) return reportIn(path, jsonIn(path, text));
    const found = text.trim() === "" ? "an empty file" : 'no key "failures"';
    throw new Failure(
      "usage",
      `${path}:1:1: found ${found}, expected a known.json or a report.json\nIf it should hold your known failures, restore it from Git, or ${WRITE_AGAIN}`,
    );
  }
  for (const warning of hiddenCharactersIn(text)) warn(`${path}:${warning}`);
  const file = editedJson(text, knownFileSchema);
  if ("value" in file) return file.value;
  throw new Failure("usage", `${path}:${file.mistakes[0]}\nCorrect it, or ${WRITE_AGAIN}`);
}

function reportIn(path: string, value: unknown): Report {
  const format = z.looseObject({ format: z.number(), verdict: z.string() }).safeParse(value);
  if (!format.success) throw notAReport(path, "found valid JSON that is not a report of idemproof");
  const schema = SCHEMAS.get(format.data.format);
  if (schema === undefined) {
    throw new Failure(
      "usage",
      `${path}: found a report of format ${format.data.format}, expected at most format ${REPORT_FORMAT}. Open it with the version of idemproof that wrote it`,
    );
  }
  const report = schema.safeParse(value);
  if (report.success) return report.data;
  const [issue] = report.error.issues;
  throw new Failure(
    "usage",
    `${path}: found a report that this version of idemproof cannot read (${issue?.path.join(".")}: ${issue?.message}). Open it with the version that wrote it`,
  );
}

/** Finds the violation with this id. If there is none, throws a `usage` failure that lists the valid ids. */
export function violationIn({ invariants }: Report, path: string, id: string): ReportedViolation {
  const violations = invariants.flatMap((invariant) => invariant.violations);
  const found = violations.find((violation) => violation.id === id);
  if (found !== undefined) return found;
  if (violations.length === 0) {
    throw new Failure("usage", `${path}: found no violations, expected the report of a run that failed`);
  }
  const known = violations.map((violation) => `${violation.id}  in ${violation.scenario}`);
  throw new Failure("usage", `${path}: found no violation ${id}, expected one of\n  ${known.join("\n  ")}`);
}

async function textOf(path: string): Promise<string> {
  try {
    const { size } = await stat(path);
    // Windows PowerShell writes UTF-16 for `--json > known.json`.
    if (size <= REPORT_BYTES_MAX) return unicodeText(await readFile(path));
  } catch (error) {
    throw new Failure("usage", `${path}: the report cannot be read (${messageOf(error)})`, { cause: error });
  }
  throw notAReport(path, `found more than ${REPORT_BYTES_MAX} bytes`);
}

function jsonIn(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw notAReport(path, "found a file that is not JSON", error);
  }
}

function notAReport(path: string, found: string, cause?: unknown): Failure {
  return new Failure("usage", `${path}: ${found}, expected a report.json that a run has written`, { cause });
}
