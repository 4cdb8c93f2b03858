/** Files that earlier releases wrote, and what must stay the same when today's version reads them. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Report } from "../../report/report.ts";
import { PROJECT } from "./command.ts";
import { temporaryFiles } from "./temporary-files.ts";

export const FIXTURES = join(PROJECT, "harness", "dev", "testing", "fixtures");

/** Resolves to the path of a temporary copy of the compressed file. */
export async function unpacked(folder: string, name: string): Promise<string> {
  const path = join(await temporaryFiles({}), name);
  await writeFile(path, gunzipSync(await readFile(join(folder, `${name}.gz`))));
  return path;
}

/** `checked` is left out: an invariant may learn to look at more. */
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
