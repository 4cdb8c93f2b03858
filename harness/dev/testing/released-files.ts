/** Helpers for compatibility tests, which check that files from earlier releases still give the same verdicts. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Report } from "../../report/report.ts";
import { PROJECT } from "./command.ts";
import { temporaryFiles } from "./temporary-files.ts";

export const FIXTURES = join(PROJECT, "harness", "dev", "testing", "fixtures");

/** Decompresses a fixture into a temporary folder, and resolves to its path. */
export async function unpacked(folder: string, name: string): Promise<string> {
  const path = join(await temporaryFiles({}), name);
  await writeFile(path, gunzipSync(await readFile(join(folder, `${name}.gz`))));
  return path;
}

/** The content of a report of format 1, with the few texts that its upgrade must change. */
export async function expectedReport(path: string): Promise<object> {
  const text = (await readFile(path, "utf8"))
    .replace(/("(?:command|replay)": *"[^"]*?) replay /g, "$1 again ")
    .replace(/"digestCovers": *"written",/g, "")
    .replaceAll('"formerName"', '"alias"')
    .replaceAll('"olderSnapshot"', '"snapshotWithoutLogs"')
    .replace(/"refused"(?=,\s*"status": *5\d\d)/g, '"server-error"');
  return { ...JSON.parse(text), format: 2 };
}

/** Returns the verdicts to compare. It omits `checked`, because a newer invariant may check more cases. */
export function verdictsIn(
  { verdict, attempts, reconciliation, invariants }: Report,
  ids: ReadonlySet<string>,
): object {
  const results = invariants
    .filter(({ id }) => ids.has(id))
    .map(({ id, verdict, violationCount, violations }) => ({
      id,
      verdict,
      violationCount,
      violations: violations.map((violation) => violation.id),
    }));
  return { verdict, attempts, counts: reconciliation.counts, results };
}
