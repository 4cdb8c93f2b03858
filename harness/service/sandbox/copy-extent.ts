/**
 * Decides which folders belong to a service's project. The sandbox copies those, and uses symbolic links for everything
 * around them.
 */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";
import { projectText } from "../machine/files.ts";
import { foldersAround, isCommonFolder, isWithin, pathFrom, withoutLinks } from "./paths.ts";
import { allowedPaths } from "./policy.ts";

/** The parts of the file system to copy. All paths are the user's originals, with symbolic links resolved. */
export interface Extent {
  /** The folder in which the commands run. */
  readonly directory: string;
  /** The folder of the target file. */
  readonly targetDirectory: string;
  /** The repository or workspace around `directory`, or `directory` itself. */
  readonly root: string;
  /** The paths to copy: `root`, and files or folders outside it that the project refers to. */
  readonly copied: readonly string[];
  /** The paths to link instead of copying, from `sandbox.link` and `sandbox.allow`. */
  readonly linked: readonly string[];
}

// biome-ignore format: a list
const ROOT_MARKS = [".git", ".hg", "package.json", "pnpm-workspace.yaml", "pyproject.toml", "go.mod", "go.work", "Cargo.toml", "pom.xml", "settings.gradle", "settings.gradle.kts", "composer.json", "Gemfile"];
const NAMING_FILES = ["package.json", "pyproject.toml", "requirements.txt", "Makefile", "Procfile", ".env"];
const UPWARD_PATH = /(?<![\w./])(?:\.\/)?(?:\.\.\/)+\.?[\p{L}\d_@][\p{L}\d_.@+-]*/gu;
/** The folder of the targets that ship with Idemproof. The path is relative to `dist/harness/service/sandbox`. */
const OWN_TARGETS = resolve(import.meta.dirname, "../../../../targets");

export function serviceDirectory({ directory, file }: Target): string {
  return withoutLinks(resolve(directory, file.start?.directory ?? "."));
}

/**
 * Whether the target ships with Idemproof. Only its own folder is then copied, and the rest of the package counts as a
 * dependency.
 */
export function isShipped(target: Target): boolean {
  return isShippedFolder(serviceDirectory(target));
}

export function isShippedFolder(folder: string): boolean {
  return isWithin(folder, [OWN_TARGETS]);
}

export function extentOf(target: Target): Extent {
  const [directory, targetDirectory] = [serviceDirectory(target), withoutLinks(resolve(target.directory))];
  const sandbox = target.file.start?.sandbox;
  const { allow = [], copy = [], link = [] } = typeof sandbox === "object" ? sandbox : {};
  const root = isShipped(target) ? directory : rootOf(directory, targetDirectory);
  const named = isShipped(target) ? [] : namedPaths(target, directory, targetDirectory);
  const linked = link.map((path) => pathFrom(directory, path));
  if (isWithin(directory, linked))
    throw new Failure(
      "usage",
      `start.sandbox.link: the commands run in ${directory}, so name only folders in it or beside it`,
    );
  return {
    directory,
    targetDirectory,
    root,
    copied: [
      root,
      directory,
      ...named.filter((path) => !isWithin(path, [root])),
      ...copy.map((path) => pathFrom(directory, path)),
    ],
    linked: [...linked, ...allowedPaths(allow, directory)],
  };
}

function rootOf(directory: string, targetDirectory: string): string {
  const isMarked = (folder: string) => ROOT_MARKS.some((name) => existsSync(join(folder, name)));
  const marked = foldersAround(directory).filter((folder) => folder === targetDirectory || isMarked(folder));
  return marked.find((folder) => existsSync(join(folder, ".git"))) ?? marked.at(-1) ?? directory;
}

/**
 * Finds other paths that the project refers to, such as `../shared`. They must be copied, because a linked script would
 * use the user's original files.
 */
function namedPaths({ file }: Target, directory: string, targetDirectory: string): readonly string[] {
  const texts = [JSON.stringify(file.start), ...NAMING_FILES.map((name) => projectText(join(directory, name)))];
  const probes = [file.effects, file.totals, file.records].map((one) => (one && "command" in one ? one.command : ""));
  const paths = [
    ...(texts.join("\n").match(UPWARD_PATH) ?? []).map((path) => resolve(directory, path)),
    ...(probes.join("\n").match(/(?<![\w./-])(?:\.\.?\/)*\w[\w.-]*/g) ?? []).map((path) =>
      resolve(targetDirectory, path),
    ),
  ];
  return paths
    .filter((path) => existsSync(path) && dirname(path) !== "/")
    .map(withoutLinks)
    .filter((path) => !isCommonFolder(path) && !isWithin(directory, [path]));
}
