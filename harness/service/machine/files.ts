/** Reads files and folders that may be missing, or may belong to another user. */
import {
  accessSync,
  closeSync,
  type Dirent,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
} from "node:fs";
import { unicodeText } from "../../core/file-encodings.ts";
import { orElse } from "../../core/or-else.ts";

/** Larger files of a project are assumed to be generated, and are skipped. */
const PROJECT_FILE_BYTES_MAX = 512 * 1024;

/** Returns an empty string if the file cannot be read. */
export function fileText(path: string): string {
  return orElse(() => readFileSync(path, "utf8"), "");
}

/** The text of a source or settings file. Empty if it is missing, which is normal for the files that `init` looks for. */
export function projectText(path: string): string {
  return orElse(() => {
    const facts = statSync(path);
    return facts.isFile() && facts.size <= PROJECT_FILE_BYTES_MAX ? sourceText(readFileSync(path)) : "";
  }, "");
}

/** Decodes a file of the project, and normalises its line breaks. */
export function sourceText(bytes: Buffer): string {
  return unicodeText(bytes).replaceAll(/\r\n?/g, "\n");
}

/** Empty if the folder is missing or unreadable, such as a database's data folder that belongs to another user. */
export function entriesOf(folder: string): Dirent[] {
  return orElse(() => readdirSync(folder, { withFileTypes: true }), []);
}

/** Resolves symbolic links. A path that does not exist stays as it is. */
export function realOf(path: string): string {
  return orElse(() => realpathSync.native(path), path);
}

/** `mode` is a constant of `node:fs`, such as `R_OK`. */
export function mayAccess(path: string, mode: number): boolean {
  return orElse(() => {
    accessSync(path, mode);
    return true;
  }, false);
}

/** Opens a file, calls `read` with it, and closes it. Throws if the file cannot be opened. */
export function withOpenFile<Value>(path: string, read: (descriptor: number) => Value): Value {
  const descriptor = openSync(path, "r");
  try {
    return read(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
