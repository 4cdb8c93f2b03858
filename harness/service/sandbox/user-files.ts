/**
 * Decides which of the user's files to protect while the service runs in a copy. Absolute paths and symbolic links can
 * still reach them.
 */

import { homedir } from "node:os";
import { join } from "node:path";
import { foldersAround, isWithin, TEMPORARY_FOLDERS, withoutLinks } from "./paths.ts";
import type { UserFiles } from "./policy.ts";
import type { ProjectCopy } from "./project-copy.ts";

/**
 * These caches stay writable. A linked package finds them from its own path, and fails or starts slowly without them.
 */
export const PACKAGE_CACHES = /\/node_modules\/\.cache(\/|$)|\/site-packages\/(.*\/)?__pycache__(\/|$)/;
const SYSTEM_FOLDERS = ["/dev", "/proc", "/sys", "/run", "/var/log", ...TEMPORARY_FOLDERS];
/** Matches tool caches and state outside the project, such as `~/.npm` and `~/go/pkg`. They stay writable. */
const OF_A_TOOL = /\/\.(?!git\/|env)|cache[^/]*\/|\/go\/pkg\/|\/go-build|\.(log|pid|lock|sock)$/i;

export function userFilesOf({ root, copied, exits, caches }: ProjectCopy): UserFiles {
  const project = [...copied, ...exits.map(({ to }) => to)];
  const ofTools = [...TEMPORARY_FOLDERS, ...[".cache", ".npm"].map((name) => withoutLinks(join(homedir(), name)))];
  return {
    project,
    caches: [...caches, ...ofTools.filter((folder) => isWithin(folder, project))],
    around: foldersAround(root).at(-1) ?? root,
  };
}

/** Whether the path is in the original project, where nothing may be changed or added. */
export function isInProject(path: string, { project, caches }: UserFiles): boolean {
  return isWithin(path, project) && !isWithin(path, caches) && !PACKAGE_CACHES.test(path);
}

/** Whether a path outside the project is protected. Call it only for a file or folder that existed before the run. */
export function isKeptOutside(path: string, { project, around }: UserFiles): boolean {
  if (isWithin(path, project)) return false;
  if (isWithin(path, [around])) return !OF_A_TOOL.test(path.slice(around.length));
  return !isWithin(path, SYSTEM_FOLDERS) && !OF_A_TOOL.test(path);
}
