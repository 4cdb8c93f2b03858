/** Finds installed programs for tests. */
import { accessSync, constants } from "node:fs";
import { delimiter, dirname, join } from "node:path";

/**
 * Returns the full path of one of these programs, or null. Like a run, it also searches the `sbin` next to each `bin`
 * of PATH.
 */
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
