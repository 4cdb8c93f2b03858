/**
 * Reads the text of a target file or a client file. If the path leads to anything else, the result is a `usage`
 * failure.
 */
import { existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { nearestName } from "../../core/nearest-name.ts";
import { decodedText } from "./text-encoding.ts";

/** The file size limit, which is far above the size of any real target file. */
const FILE_BYTES_MAX = 1_048_576;

export type FileKind = "target" | "client" | "journey";

/** Resolves `path` to a file. For a folder, returns the target.yaml or client.yaml inside it. */
export async function fileAt(path: string, kind: FileKind = "target"): Promise<string> {
  const at = await factsOf(path, kind);
  const [yaml, yml] = [join(path, `${kind}.yaml`), join(path, `${kind}.yml`)];
  const file = at.isDirectory() ? (!existsSync(yaml) && existsSync(yml) ? yml : yaml) : path;
  const { size, isFile } = await factsOf(file, kind).then((facts) => ({ size: facts.size, isFile: facts.isFile() }));
  if (!isFile) throw new Failure("usage", `${file}: found a device or a folder, expected a ${kind} file`);
  if (size > FILE_BYTES_MAX) {
    throw new Failure("usage", `${file}: found ${size} bytes, expected a ${kind} file of at most ${FILE_BYTES_MAX}`);
  }
  return file;
}

export async function textIn(file: string, kind: FileKind = "target"): Promise<string> {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw unreadable(file, kind, error);
  });
  const text = decodedText(bytes);
  if (typeof text === "string") return withoutHiddenMarks(text);
  if (text === null)
    throw new Failure("usage", `${file}: found bytes that are not text, expected a ${kind} file in YAML`);
  const problem = "found bytes that are not UTF-8 like the rest: type the line again, and save the file as UTF-8";
  throw new Failure("usage", `${file}:${text.mixedAt}: ${problem}`);
}

/**
 * Fixes three things before parsing:
 * - A single carriage return ends a line in YAML 1.2 (§5.4), but not in the parser.
 * - Web pages put zero-width characters before names.
 * - A final `---` would begin an empty second document.
 */
export function withoutHiddenMarks(text: string): string {
  return text
    .replaceAll(/\r(?!\n)/g, "\n")
    .replaceAll(/^( *)[\u200b\ufeff]+/gm, "$1")
    .replace(/(?<=\n)---\s*$/, "");
}

async function factsOf(path: string, kind: FileKind): Promise<Awaited<ReturnType<typeof stat>>> {
  return stat(path).catch(async (error: unknown) => {
    throw unreadable(path, kind, error, await similarFile(path));
  });
}

async function similarFile(path: string): Promise<string> {
  const names = await readdir(dirname(path)).catch((): string[] => []);
  const files = names.filter((name) => /\.ya?ml$/.test(name) && name !== basename(path));
  const meant = nearestName(basename(path), files);
  return meant === undefined ? "" : `; did you mean ${join(dirname(path), meant)}?`;
}

function unreadable(path: string, kind: FileKind, error: unknown, hint = ""): Failure {
  const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
  const why = isMissing
    ? `found no such file, expected a ${kind} file, or a folder with a ${kind}.yaml`
    : messageOf(error);
  return new Failure("usage", `${path}: the ${kind} file cannot be read (${why})${hint}`, { cause: error });
}
