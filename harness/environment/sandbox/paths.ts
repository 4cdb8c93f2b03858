/** Paths as the sandbox compares them: absolute, and without symbolic links. */
import { readlinkSync, realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";

export const TEMPORARY_FOLDERS = [tmpdir(), "/tmp", "/var/tmp"].map(withoutLinks);

/** An abstract socket, whose name begins with `@`, is no file. */
export function pathFrom(directory: string, path: string): string {
  return path.startsWith("@") ? path : withoutLinks(resolve(directory, path.replace(/^~(?=\/)/, homedir())));
}

/** Also for a path whose last parts do not exist yet, and for a link to such a path. */
export function withoutLinks(path: string): string {
  try {
    return realpathSync.native(path);
  } catch (error) {
    if (dirname(path) === path) return path;
    const folder = withoutLinks(dirname(path));
    const text = (error as NodeJS.ErrnoException).code === "ENOENT" ? orElse(() => readlinkSync(path), null) : null;
    // Not `resolve`: it would drop `missing/..`, and so could close a cycle.
    return text === null
      ? join(folder, basename(path))
      : withoutLinks(text.startsWith("/") ? text : `${folder}/${text}`);
  }
}

export function isWithin(path: string, folders: Iterable<string>): boolean {
  return [...folders].some((folder) => path === folder || path.startsWith(folder.replace(/\/?$/, "/")));
}

/** Many programs keep files there, so it is no project. */
export function isCommonFolder(folder: string): boolean {
  return [withoutLinks(homedir()), ...TEMPORARY_FOLDERS].some((path) => isWithin(path, [folder]));
}

/** The folder itself, and then its parents below the first common folder. */
export function foldersAround(folder: string): readonly string[] {
  return [folder, ...(isCommonFolder(dirname(folder)) ? [] : foldersAround(dirname(folder)))];
}

/** The path itself, and then its parents below the root. */
export function withParents(path: string): readonly string[] {
  return path === "/" ? [] : [path, ...withParents(dirname(path))];
}
