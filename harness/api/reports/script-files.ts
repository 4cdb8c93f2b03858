/** Manages the `reproduce-*.mjs` scripts in a report folder. Each script reproduces one failure. */
import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Report } from "../../report/report.ts";
import { SCRIPT_MARK, scriptNameOf } from "../../report/reported-script.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";

/** The text of each script, by the name of its file. */
export function scriptFilesOf(report: Report): Readonly<Record<string, string>> {
  return Object.fromEntries(
    toldCauses(report).flatMap(({ lead: { id, script } }) =>
      script && "text" in script ? [[scriptNameOf(id), script.text]] : [],
    ),
  );
}

/**
 * Deletes the old reproduction scripts if the new report has its own, so that they do not mix. Keeps them after a
 * passing run, so that the user can check that they now pass too.
 */
export async function removeStaleScripts(report: Report, directory: string): Promise<void> {
  if (Object.keys(scriptFilesOf(report)).length === 0) return;
  try {
    for (const name of (await readdir(directory)).filter((one) => /^reproduce-.*\.mjs$/.test(one)))
      if ((await readFile(join(directory, name), "utf8")).startsWith(SCRIPT_MARK)) await rm(join(directory, name));
  } catch {
    // Ignores the error. The folder may not exist yet, and an unusable folder is reported when the reports are written.
  }
}
