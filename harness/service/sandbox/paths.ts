/** Paths as the sandbox compares them: absolute, and without symbolic links. */
import { lstatSync, readlinkSync, realpathSync, type Stats } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";

export const TEMPORARY_FOLDERS = [tmpdir(), "/tmp", "/var/tmp"].map(withoutLinks);

/** Resolves a path. An abstract socket name, which begins with `@`, is not a file and stays unchanged. */
export function pathFrom(directory: string, path: string): string {
  return path.startsWith("@") ? path : withoutLinks(resolve(directory, path.replace(/^~(?=\/)/, homedir())));
}

/** Resolves symbolic links, even if the end of the path or a link's target does not exist yet. */
export function withoutLinks(path: string): string {
  try {
    return realpathSync.native(path);
  } catch (error) {
    if (dirname(path) === path) return path;
    const folder = withoutLinks(dirname(path));
    const text = (error as NodeJS.ErrnoException).code === "ENOENT" ? orElse(() => readlinkSync(path), null) : null;
    // Do not use `resolve`: it would drop `missing/..`, which could create a cycle.
    return text === null
      ? join(folder, basename(path))
      : withoutLinks(text.startsWith("/") ? text : `${folder}/${text}`);
  }
}

/** Undefined if the path is missing or not accessible. It does not follow a final link. */
export function factsOf(path: string): Stats | undefined {
  return orElse(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
}

export function isWithin(path: string, folders: Iterable<string>): boolean {
  for (const folder of folders)
    if (path.startsWith(folder) && (folder.endsWith("/") || (path[folder.length] ?? "/") === "/")) return true;
  return false;
}

/** Matches these absolute paths in a text, also as the start of a longer path. */
export function pathPattern(paths: readonly string[]): RegExp {
  const any = paths.map((path) => path.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  return new RegExp(`(?<![\\w.-])(?:${any})(?![\\w.-])`, "g");
}

/** Whether the folder is the home or a temporary folder, or a parent of one. Such a folder is never a project. */
export function isCommonFolder(folder: string): boolean {
  return [withoutLinks(homedir()), ...TEMPORARY_FOLDERS].some((path) => isWithin(path, [folder]));
}

/** The folder and its parents, stopping below the home folder, a temporary folder, or a parent of those. */
export function foldersAround(folder: string): readonly string[] {
  return [folder, ...(isCommonFolder(dirname(folder)) ? [] : foldersAround(dirname(folder)))];
}

/** The path and all its parent folders, except `/`. */
export function withParents(path: string): readonly string[] {
  return path === "/" ? [] : [path, ...withParents(dirname(path))];
}
