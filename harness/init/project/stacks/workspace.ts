/** A package of an npm, Yarn, or pnpm workspace finds its dependencies and their programs in the folders above it too. */
import { basename, join, relative, resolve } from "node:path";
import { isMap, parseJson } from "../../../core/json.ts";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";

const ABOVE = ["..", "../..", "../../.."];

/** The root of the workspace, such as `../..`. Undefined: the project is no package of one. */
export function workspaceOf(files: ProjectFiles): string | undefined {
  return aboveIn(files).find((folder) => {
    const path = relative(resolve(files.directory, folder), resolve(files.directory));
    const last = patternsIn(files, folder).findLast((pattern) => matches(pattern.replace(/^!/, ""), path));
    return last !== undefined && !last.startsWith("!");
  });
}

/** The folders from the parent up to the last one that has, or will get, packages for this project. */
export function hoistingFolders(files: ProjectFiles): readonly string[] {
  if (!files.paths.some((path) => /^package\.json$|\.[cm]?[jt]s$/.test(path))) return [];
  const hasPackages = (folder: string) => files.has(`${folder}/node_modules`) && files.has(`${folder}/package.json`);
  const top = workspaceOf(files) ?? aboveIn(files).findLast(hasPackages);
  return top === undefined ? [] : ABOVE.slice(0, ABOVE.indexOf(top) + 1);
}

/** The path of the project below those folders, such as `packages/api`. */
export function pathBelow({ directory }: ProjectFiles, folders: readonly string[]): string {
  const names = folders.map((folder) => basename(resolve(directory, folder.replace(/\/?\.\.$/, ""))));
  return names
    .reverse()
    .join("/")
    .replaceAll(/[^\w/.@-]/g, "_");
}

/** The path of an installed program of a package. */
export function installedProgram(files: ProjectFiles, name: string): string | undefined {
  return [".", ...hoistingFolders(files)].map((folder) => programIn(folder, name)).find((path) => files.has(path));
}

/** Where that program is, or will be after the installation. Only pnpm does not hoist it. */
export function programPath(files: ProjectFiles, name: string): string {
  const root = workspaceOf(files);
  const isHoisted = root !== undefined && !files.has(`${root}/pnpm-workspace.yaml`);
  return installedProgram(files, name) ?? programIn(isHoisted ? root : ".", name);
}

/** Such as `packages/*`. One that begins with `!` takes packages out again. */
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

/** A repository ends the search, and so does a lock file: such a project installs its own packages. */
function aboveIn(files: ProjectFiles): readonly string[] {
  if ([".git", "package-lock.json", "yarn.lock", "pnpm-lock.yaml"].some((name) => files.has(name))) return [];
  return files.above.length > 0 ? files.above : ABOVE;
}
