/** The scripts beside a report. */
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
 * Removes the scripts of an earlier report if the new one has others, so that the two sets do not mix.
 * After a pass they stay, because a user may want to see them pass too.
 */
export async function removeOlderScripts(report: Report, directory: string): Promise<void> {
  if (Object.keys(scriptFilesOf(report)).length === 0) return;
  try {
    for (const name of (await readdir(directory)).filter((one) => /^reproduce-.*\.mjs$/.test(one)))
      if ((await readFile(join(directory, name), "utf8")).startsWith(SCRIPT_MARK)) await rm(join(directory, name));
  } catch {
    // The folder may not exist yet. If it is unusable, writing the reports says so.
  }
}
