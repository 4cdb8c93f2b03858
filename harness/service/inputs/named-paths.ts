/** Finds the files and folders outside the project that its commands, settings, and sources name. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { foldersAround, isCommonFolder, isWithin, pathFrom, withParents } from "../sandbox/paths.ts";
import { OWN_CODE } from "./file-tree.ts";

/** An absolute path, a path below the home folder, or one that begins with `..`. */
const PATH = /(?<![\p{L}\w}./~-])(?:~|(?:\.\/)?\.\.)?(?:\/[\p{L}\w.@+-]{1,255}){1,40}/gu;
/** Matches the place between two parts of a path in code, as in `join(here, "..", "shared")`. */
const AFTER_DOTS = /(?<=["']\.\.)["']\s*[,/]\s*["']/g;
const SYSTEM_FOLDERS = ["/usr", "/bin", "/sbin", "/lib", "/etc"];
/** These differ between two processes, or two containers, on which a service behaves alike. */
const VOLATILE = ["/dev", "/proc", "/sys", "/run", "/var/log", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];
/** Code and settings, which may load the files around them. */
const CODE =
  /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kts?|cs|dll|jar|sh|sql|ini|toml|ya?ml|conf|xml|properties)$|(^|\/)(package\.json|go\.mod)$/;

export interface Project {
  /** The folder in which the commands run. */
  readonly directory: string;
  /** The folders and files of the project. */
  readonly copied: readonly string[];
}

/** The trees that a command or a setting names. A file stands for its folder, because a program may load its neighbours. */
export function treesInSetting(text: string, project: Project): readonly string[] {
  return outsidePathsIn(text, [project.directory], project).flatMap((path) => {
    if (!existsSync(path) || isTooWide(path, project)) return [];
    const isBeside = isWithin(project.directory, [dirname(path)]) && !CODE.test(path);
    return isBeside ? path : treeAround(path, project);
  });
}

/**
 * The trees that the text of a file in `folder` names. A folder counts only if it holds code, because a source also names
 * the folders that the service writes, and routes that look like paths.
 */
export function treesInSource(text: string, folder: string, project: Project): readonly string[] {
  return outsidePathsIn(text.replaceAll(AFTER_DOTS, "/"), [folder, project.directory], project).flatMap((path) => {
    if (isFile(path)) return CODE.test(path) ? treeAround(path, project) : path;
    // An import may leave out the ending of its file.
    const holder = existsSync(path) ? path : dirname(path);
    const names = isTooWide(holder, project) ? [] : orElse(() => readdirSync(holder), []);
    const isMeant = (name: string): boolean => holder === path || name.startsWith(`${basename(path)}.`);
    const isPackage = (name: string): boolean => holder === path && existsSync(join(path, name, "__init__.py"));
    return names.some((name) => (CODE.test(name) && isMeant(name)) || isPackage(name))
      ? treeAround(holder, project)
      : [];
  });
}

/** Whether a text names a file or a folder of the project by its absolute path. */
export function namesProjectPath(text: string, { copied }: Project): boolean {
  const paths = (text.match(PATH) ?? []).filter((path) => !path.startsWith(".")).map((path) => pathFrom("/", path));
  return paths.some((path) => isWithin(path, copied) && existsSync(path));
}

/** The folder from which a path may load more code: its packages, its repository, or its installation. */
export function treeAround(path: string, { directory }: Project): string {
  const installed = withParents(path).findLast(
    (one) => basename(one) === "node_modules" || existsSync(join(one, "pyvenv.cfg")),
  );
  if (installed !== undefined) return installed;
  if (isWithin(path, SYSTEM_FOLDERS) || isCommonFolder(dirname(path))) return path;
  const folder = isFile(path) ? dirname(path) : path;
  const isApart = (one: string): boolean => !isCommonFolder(one) && !isWithin(directory, [one]);
  const repository = foldersAround(folder).find((one) => existsSync(join(one, ".git")) && isApart(one));
  return repository ?? (basename(folder) === "bin" && isApart(dirname(folder)) ? dirname(folder) : folder);
}

export function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}

function outsidePathsIn(text: string, folders: readonly string[], { copied }: Project): readonly string[] {
  const named = [...new Set(text.replaceAll(/\$\{?(env:)?HOME\b\}?/g, "~").match(PATH))];
  const paths = named.flatMap((path) => {
    if (path.startsWith(".")) return [...new Set(folders)].map((folder) => join(folder, path));
    // Most texts that look like an absolute path are routes, and this test costs least.
    return path.startsWith("~") || existsSync(/^\/[^/]+/.exec(path)?.[0] ?? "") ? path : [];
  });
  const isOutside = (path: string): boolean => !isWithin(path, [...copied, ...VOLATILE, OWN_CODE]);
  return [...new Set(paths.filter(isOutside).map((path) => pathFrom("/", path)))].filter(isOutside);
}

/** Whether this is a folder of the system, or one that holds the project among other things. */
function isTooWide(path: string, { directory }: Project): boolean {
  if (isFile(path)) return false;
  return isCommonFolder(path) || isWithin(path, SYSTEM_FOLDERS) || isWithin(directory, [path]);
}
