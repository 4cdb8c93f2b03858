/** Writes the files of a report folder, each on its own. One that fails costs no other file, and is never silent. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { bugText } from "../../core/bug.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { warn } from "../../core/warning.ts";
import { checkAreOurs } from "../../history/own-reports.ts";

/** Makes the text of one file. */
export type Reporter = () => string | Promise<string>;

/**
 * `files` maps file names to their content. Writes them in this order, so put the result first. Throws after the last
 * file if one cannot be written, or if a reporter of JSON fails, because programs read the result there. Any other
 * reporter that fails gives a warning, and leaves the verdict as it is.
 */
export async function writeReportFiles(
  directory: string,
  files: Readonly<Record<string, string | Reporter>>,
): Promise<void> {
  const errors: unknown[] = [];
  const unusable = (cause: unknown): Failure =>
    new Failure("usage", `the reports cannot be written to ${directory}: ${messageOf(cause)}`, { cause });
  try {
    checkAreOurs(directory, Object.keys(files));
  } catch (error) {
    throw unusable(error);
  }
  for (const [name, file] of Object.entries(files)) {
    let content: string | undefined;
    try {
      content = typeof file === "string" ? file : await file();
    } catch (error) {
      if (extname(name) === ".json") errors.push(error);
      else warn(`warning: ${name} could not be made: ${error instanceof Failure ? error.message : bugText(error)}`);
      if (extname(name) === ".html") content = plainPage(join(directory, `${basename(name, ".html")}.md`));
    }
    try {
      // The file of an earlier run must not stand for this one.
      if (content === undefined) rmSync(join(directory, name), { force: true });
      else replaceFiles([{ path: join(directory, name), content }]);
    } catch (error) {
      errors.push(unusable(error));
    }
  }
  if (errors.length > 0) throw errors[0];
}

/** A page with the text of the Markdown report. It needs no package, so it works if the real page does not. */
function plainPage(markdown: string): string {
  const text = existsSync(markdown) ? readFileSync(markdown, "utf8") : "The terminal has the result.";
  return [
    '<!doctype html><meta charset="utf-8"><p>Idemproof could not draw this page, so here is the report as text.',
    `<pre style="white-space: pre-wrap">${text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")}</pre>\n`,
  ].join("\n");
}
