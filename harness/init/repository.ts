/** Offers the lines for `.gitignore` and a workflow for GitHub Actions. `--yes` alone changes neither. */

import { existsSync } from "node:fs";
import { appendFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { holdsOnlyRuns } from "../environment/own-files.ts";
import type { Dialog } from "./dialog.ts";
import { CiProject } from "./workflow/ci-project.ts";
import { workflowPath, writeWorkflow } from "./workflow/write-workflow.ts";

/** Resolves to what was written, or to how to get it. `isWanted`: `--ci`. `target`: the text of the target file. */
export async function repositoryNotes(
  file: string,
  target: string,
  isWanted: boolean,
  dialog: Dialog,
): Promise<string[]> {
  const notes: string[] = [];
  const project = new CiProject(".", file, target);
  const { root } = project;
  const texts = await Promise.all([".", root].map((one) => readFile(join(one, ".gitignore"), "utf8").catch(() => "")));
  const [own = [], ofRoot = []] = texts.map((text) =>
    text.split(/\r?\n/).map((line) => line.trim().replace(/\/\*?$/, "")),
  );
  // A line of the root that has a slash does not apply to the folders below.
  const folders = [...own.map((line) => line.replace(/^\//, "")), ...ofRoot.filter((line) => !line.includes("/"))];
  const missing = ignoredLines().filter(
    (one) => !folders.some((folder) => one.replace(/^\//, "").startsWith(`${folder}/`)),
  );
  if (missing.length > 0 && (isWanted || (await dialog.confirm(`Add ${missing.join(" and ")} to .gitignore?`)))) {
    await appendFile(".gitignore", `${/[^\n]$/.test(texts[0] ?? "") ? "\n" : ""}${missing.join("\n")}\n`);
    notes.push(`added ${missing.join(" and ")} to .gitignore`);
  } else if (missing.length > 0) notes.push(`for .gitignore: ${missing.join(" ")}`);
  const path = workflowPath(project);
  if (existsSync(path) || !/^start:/m.test(target)) return notes;
  if (!isWanted && !(await dialog.confirm(`Write ${path}, which runs the test for each pull request?`)))
    return [...notes, "init --ci adds a workflow for GitHub Actions"];
  return [...notes, ...(await writeWorkflow(project))];
}

/** Without its first slash, a line would also match a folder of the user, such as `src/reports/`. */
function ignoredLines(): readonly string[] {
  return [".idemproof/", !existsSync("reports") || holdsOnlyRuns("reports") ? "/reports/" : "/reports/latest/"];
}
