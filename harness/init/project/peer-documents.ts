/** Finds the OpenAPI document of a service that the project calls. */
import { basename, join, resolve } from "node:path";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";

const IS_A_DOCUMENT = /^\W{0,8}(openapi|swagger)["']?\s*:\s*["']?\d/m;

/** Returns the document's path, relative to the project. Its file or folder must be named after the dependency. */
export function peerDocument(files: ProjectFiles, dependency: string): string | undefined {
  const name = new RegExp(`(^|[^a-z])${dependency.replace(/s$/, "").replaceAll("_", "[-_]?")}s?([^a-z]|$)`, "i");
  const below = (folder: string) =>
    new ProjectFiles(join(files.directory, folder)).paths.map((one) => join(folder, one));
  // In a repository with several services, also search the sibling folder that is named after the dependency.
  const isNested = !files.has(".git") && (files.directory !== "." || files.has("../.git") || files.has("../../.git"));
  const peers = (isNested ? files.foldersIn("..") : []).filter(
    (folder) => name.test(basename(folder)) && resolve(files.directory, folder) !== resolve(files.directory),
  );
  return [...files.paths, ...["docs", ...peers.flatMap((one) => [one, join(one, "docs")])].flatMap(below)].find(
    (path) =>
      /\.(json|ya?ml)$/.test(path) && name.test(path) && IS_A_DOCUMENT.test(files.text(path)) && !isOwn(files, path),
  );
}

/**
 * Whether the document describes this service itself. A service can have the same name as its dependency, such as
 * `payments`.
 */
function isOwn(files: ProjectFiles, path: string): boolean {
  const served = routesIn(files)
    .map((route) => route.path)
    .filter((one) => one !== "/");
  const text = files.text(path);
  return !path.startsWith("..") && served.length > 0 && served.every((one) => text.includes(one));
}
