/**
 * Checks that access times work. `noatime`, `nodiratime`, or a folder attribute would hide which files a migration has
 * read.
 */
import {
  lstatSync,
  lutimesSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/**
 * Whether the file system at `base` updates access times when a file is read, a folder is listed, and a link is
 * followed.
 */
export function keepsAccessTimes(base: string): boolean {
  const folder = mkdtempSync(join(base, "probe-"));
  try {
    const [file, link] = [join(folder, "file"), join(folder, "link")];
    writeFileSync(file, "text");
    symlinkSync("file", link);
    for (const path of [folder, file, link]) lutimesSync(path, 0, new Date());
    readFileSync(link);
    readdirSync(folder);
    return [folder, file, link].every((path) => lstatSync(path).atimeMs > 0);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
