/**
 * Supports npm, Yarn, and pnpm workspaces, in which a package's dependencies and their executables may be in parent
 * folders.
 */
import { basename, join, relative, resolve } from "node:path";
import { isMap, parseJson } from "../../../core/json.ts";
import { ABOVE, type ProjectFiles } from "../../../service/source/project-files.ts";

/** The root of the workspace, such as `../..`. Undefined if the project is not in a workspace. */
export function workspaceOf(files: ProjectFiles): string | undefined {
  return aboveIn(files).find((folder) => {
    const path = relative(resolve(files.directory, folder), resolve(files.directory));
    const last = patternsIn(files, folder).findLast((pattern) => matches(pattern.replace(/^!/, ""), path));
    return last !== undefined && !last.startsWith("!");
  });
}

/** The parent folders, up to the highest one that has or will get packages for this project. */
export function hoistingFolders(files: ProjectFiles): readonly string[] {
  if (!files.paths.some((path) => /^package\.json$|\.[cm]?[jt]s$/.test(path))) return [];
  const hasPackages = (folder: string) => files.has(`${folder}/node_modules`) && files.has(`${folder}/package.json`);
  const top = workspaceOf(files) ?? aboveIn(files).findLast(hasPackages);
  return top === undefined ? [] : ABOVE.slice(0, ABOVE.indexOf(top) + 1);
}

/** The project's path relative to the highest of `folders`, such as `packages/api`. */
export function pathBelow({ directory }: ProjectFiles, folders: readonly string[]): string {
  const names = folders.map((folder) => basename(resolve(directory, folder.replace(/\/?\.\.$/, ""))));
  return names
    .reverse()
    .join("/")
    .replaceAll(/[^\w/.@-]/g, "_");
}

/** The path of an executable in `node_modules/.bin`, or undefined if it is not installed. */
export function installedProgram(files: ProjectFiles, name: string): string | undefined {
  return [".", ...hoistingFolders(files)].map((folder) => programIn(folder, name)).find((path) => files.has(path));
}

/**
 * Where a package's program is, or will be after installation. All package managers except pnpm hoist it to the
 * workspace root.
 */
export function programPath(files: ProjectFiles, name: string): string {
  const root = workspaceOf(files);
  const isHoisted = root !== undefined && !files.has(`${root}/pnpm-workspace.yaml`);
  return installedProgram(files, name) ?? programIn(isHoisted ? root : ".", name);
}

/** The package globs of a workspace, such as `packages/*`. A glob that begins with `!` excludes packages. */
function patternsIn(files: ProjectFiles, folder: string): readonly string[] {
  const [, ofPnpm] = /^packages:(.*(?:\n[ #-].*|\n$)*)/m.exec(files.text(`${folder}/pnpm-workspace.yaml`)) ?? [];
  if (ofPnpm !== undefined) return ofPnpm.replaceAll(/#.*/g, "").match(/[\w!*.@][\w*./@-]*/g) ?? [];
  const manifest = parseJson(files.text(`${folder}/package.json`));
  const listed = isMap(manifest) ? manifest["workspaces"] : undefined;
  return [(isMap(listed) ? listed["packages"] : listed) ?? []].flat().map(String);
}

function matches(pattern: string, path: string): boolean {
  const source = pattern
    .replaceAll(/^\.\/|\/$/g, "")
    .replaceAll(/\*\*|[^\w/-]/g, (part) => (part === "**" ? ".*" : part === "*" ? "[^/]*" : `\\${part}`));
  return new RegExp(`^${source}$`).test(path);
}

function programIn(folder: string, name: string): string {
  return join(folder, "node_modules/.bin", name);
}

/**
 * The parent folders to search. A project with its own repository or lock file has none, because it installs its own
 * packages.
 */
function aboveIn(files: ProjectFiles): readonly string[] {
  if ([".git", "package-lock.json", "yarn.lock", "pnpm-lock.yaml"].some((name) => files.has(name))) return [];
  return files.above.length > 0 ? files.above : ABOVE;
}
