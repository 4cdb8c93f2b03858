/** Offers to add lines to `.gitignore`, and to write a GitHub Actions workflow. `--yes` alone accepts neither offer. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { replaceFiles } from "../core/replace-files.ts";
import { holdsOnlyRuns } from "../service/own-files.ts";
import type { Dialog } from "./dialog.ts";
import { CiProject } from "./workflow/ci-project.ts";
import { workflowPath, writeWorkflow } from "./workflow/write-workflow.ts";

/**
 * Resolves to notes on what was written, or on how to get it. `isWanted` is true with `--ci`. `target` is the text of
 * the target file.
 */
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
  // A pattern with a slash in the root's .gitignore does not apply to subfolders.
  const folders = [...own.map((line) => line.replace(/^\//, "")), ...ofRoot.filter((line) => !line.includes("/"))];
  const missing = ignoredLines().filter(
    (one) => !folders.some((folder) => one.replace(/^\//, "").startsWith(`${folder}/`)),
  );
  if (missing.length > 0 && (isWanted || (await dialog.confirm(`Add ${missing.join(" and ")} to .gitignore?`)))) {
    const old = existsSync(".gitignore") ? await readFile(".gitignore") : Buffer.alloc(0);
    const added = `${/[^\n]$/.test(texts[0] ?? "") ? "\n" : ""}${missing.join("\n")}\n`;
    replaceFiles([{ path: ".gitignore", content: Buffer.concat([old, Buffer.from(added)]) }]);
    notes.push(`added ${missing.join(" and ")} to .gitignore`);
  } else if (missing.length > 0) notes.push(`for .gitignore: ${missing.join(" ")}`);
  const path = workflowPath(project);
  if (existsSync(path) || !/^start:/m.test(target)) return notes;
  if (!isWanted && !(await dialog.confirm(`Write ${path}, which runs the test for each pull request and each night?`)))
    return [...notes, "init --ci adds a workflow for GitHub Actions"];
  return [...notes, ...(await writeWorkflow(project))];
}

/** The leading slash keeps a pattern from matching the user's own folders, such as `src/reports/`. */
function ignoredLines(): readonly string[] {
  return [".idemproof/", !existsSync("reports") || holdsOnlyRuns("reports") ? "/reports/" : "/reports/latest/"];
}
