/** Reads the templates of `start.files`, so that their `${names}` are checked like those in the target file. */
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { messageOf } from "../core/fail.ts";
import { isMap } from "../core/json.ts";
import { mapIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";

/** The size limit for a template. No config file is larger. */
const TEMPLATE_BYTES_MAX = 1024 * 1024;

interface WithTemplates {
  readonly value: unknown;
  readonly mistakes: readonly Mistake[];
}

/** Replaces each `{ template: path }` with the text of that file. */
export function withTemplates(input: unknown, directory: string): WithTemplates {
  const start = mapIn(input, ["start"]);
  if (!isMap(input) || !isMap(start["files"])) return { value: input, mistakes: [] };
  const folder = resolve(directory, String(start["directory"] ?? "."));
  const files = { ...start["files"] };
  const mistakes: Mistake[] = [];
  for (const [name, file] of Object.entries(files)) {
    if (!isMap(file) || typeof file["template"] !== "string" || Object.keys(file).length > 1) continue;
    try {
      files[name] = textAt(resolve(folder, file["template"]));
    } catch (error) {
      const problem = `found no template to read (${messageOf(error)}), expected a text file of at most 1 MB in ${folder}`;
      mistakes.push({ path: ["start", "files", name, "template"], problem });
    }
  }
  return { value: { ...input, start: { ...start, files } }, mistakes };
}

function textAt(path: string): string {
  const found = statSync(path);
  if (!found.isFile()) throw new Error("it is not a file");
  if (found.size > TEMPLATE_BYTES_MAX) throw new Error(`it has ${found.size} bytes`);
  return readFileSync(path, "utf8");
}
