/** Finds installed programs for tests. */
import { accessSync, constants } from "node:fs";
import { delimiter, dirname, join } from "node:path";

/** The full path of one of these programs, or null. As runs do, it also looks in the `sbin` beside each `bin` of PATH. */
export function programPath(...names: readonly string[]): string | null {
  const folders = (process.env["PATH"] ?? "")
    .split(delimiter)
    .flatMap((folder) => (folder.endsWith("/bin") ? [folder, join(dirname(folder), "sbin")] : [folder]));
  return folders.flatMap((folder) => names.map((name) => join(folder, name))).find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
