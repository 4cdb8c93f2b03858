/** Decides from its path how far the sandbox protects a file. `FileGuard` also looks at the file itself. */

import { homedir } from "node:os";
import { basename, dirname, relative } from "node:path";
import { isCommonFolder, isWithin, TEMPORARY_FOLDERS, withoutLinks } from "./paths.ts";
import type { UserFiles } from "./policy.ts";
import type { ProjectCopy } from "./project-copy.ts";
import { cacheFolders, installationFolders, toolFolders, type Variables } from "./tool-folders.ts";

/**
 * What a command may not do at a path:
 * - `everything`: change or add a file.
 * - `existing files`: change a file that is older than the run.
 * - `databases`: change a database that is older than the run.
 */
export type Protected = "everything" | "existing files" | "databases" | "nothing";

/**
 * These caches stay writable. A linked package finds them from its own path, and fails or starts slowly without them.
 */
export const PACKAGE_CACHES = /\/node_modules\/\.cache(\/|$)|\/site-packages\/(.*\/)?__pycache__(\/|$)/;
const PACKAGES = /\/(node_modules|site-packages|dist-packages)(\/|$)/;
const SYSTEM = /^\/(dev|proc|sys|var\/log|run(?!\/media))(\/|$)/;
const CACHE = /(^|\/)(\.?caches?|__pycache__|\.\w+_cache)(\/|$)/i;
/** What tools keep in a temporary folder between their runs, and logs. */
const TEMPORARY_CACHE = /^(tsx-|hsperfdata_|jest_|pytest-of-|go-build|[^/]*cache)|\.log$/i;
/** The folders of a project that hold its packages or the result of its build. */
// biome-ignore format: a list
const BUILT_FOLDERS = new Set([
  "node_modules", ".yarn", ".pnpm-store", "site-packages", ".venv", "venv", "vendor", "dist", "build", "_build", "out",
  "target", "bin", "obj", "generated", ".next", ".nuxt", ".output", ".svelte-kit", ".turbo", ".nx", ".gradle",
]);
const DATA_FOLDER = /^\.?(data|db|storage|uploads|media|instance|var)(\/|$)/;
const DATA_FILE = /^[^/]+\.(json|jsonl|ndjson|csv)$/;
const ENV_FILE = /(^|\/)\.env(\.local)?$/;
/** The names of code, and of what tools write beside it. */
const OF_A_BUILD =
  /\.([cm]?[jt]sx?|map|go|pyc?|rb|php|log|tsbuildinfo)$|^\.|package|lock|shrinkwrap|config|composer|deno|openapi|swagger|schema|stats|manifest|version|build|licen[cs]e/i;

/** For commands that run in a copy. Absolute paths and symbolic links can still reach the originals. */
export function filesBesideCopy({ copied, exits, caches }: ProjectCopy): UserFiles {
  const known = knownFolders();
  return { ...known, originals: [...copied, ...exits.map(({ to }) => to)], tools: [...known.tools, ...caches] };
}

/** For commands that run in these folders of the user. */
export function filesInPlace(folders: readonly string[]): UserFiles {
  return { ...knownFolders(), inPlace: folders };
}

/** Adds what a build must change: installed packages, and all in its own folders that is not data. */
export function filesOfBuild(files: UserFiles, env: Variables): UserFiles {
  // A copy has its own virtual environment, so the original stays protected.
  const installations = installationFolders(env).filter((folder) => !isWithin(folder, files.originals));
  return {
    ...files,
    isBuild: true,
    tools: [...files.tools, ...toolFolders(env), ...cacheFolders(env), ...installations],
  };
}

function knownFolders(): UserFiles {
  return {
    originals: [],
    inPlace: [],
    tools: toolFolders(process.env),
    caches: cacheFolders(process.env),
    home: withoutLinks(homedir()),
    isBuild: false,
  };
}

export function protectedAt(path: string, files: UserFiles): Protected {
  const project = [...files.originals, ...files.inPlace].filter((folder) => isWithin(path, [folder]));
  // A cache around the project does not make the project a cache.
  const isIn = (folders: readonly string[]): boolean =>
    folders.some(
      (one) => isWithin(path, [one]) && !project.some((folder) => folder !== one && isWithin(folder, [one])),
    );
  if (isIn(files.tools) || PACKAGE_CACHES.test(path)) return "nothing";
  if (isIn(files.caches)) return "databases";
  if (isWithin(path, files.originals)) return "everything";
  return project.length > 0 ? protectedInPlace(path, project, files) : protectedOutside(path, files);
}

function protectedInPlace(path: string, folders: readonly string[], { isBuild }: UserFiles): Protected {
  const names = folders.map((folder) => relative(folder, path));
  const isBuilt = (name: string): boolean => name.split("/").some((part) => BUILT_FOLDERS.has(part));
  if (names.some(isBuilt)) return "nothing";
  const mayBuild = isBuild && !folders.every(isCommonFolder) && !names.some(isData);
  return mayBuild || names.some((name) => CACHE.test(name)) ? "databases" : "existing files";
}

function isData(name: string): boolean {
  return ENV_FILE.test(name) || ((DATA_FOLDER.test(name) || DATA_FILE.test(name)) && !OF_A_BUILD.test(basename(name)));
}

function protectedOutside(path: string, files: UserFiles): Protected {
  if (files.isBuild && PACKAGES.test(path)) return "nothing";
  const temporary = temporaryFolderOf(path, files);
  const isCache =
    CACHE.test(relative(dirname(files.originals[0] ?? files.inPlace[0] ?? "/"), path)) ||
    (temporary !== undefined && TEMPORARY_CACHE.test(relative(temporary, path)));
  return isCache || SYSTEM.test(path) ? "databases" : "existing files";
}

/** The temporary folder that holds this path. A home folder inside one is not temporary. */
export function temporaryFolderOf(path: string, { home }: UserFiles): string | undefined {
  return TEMPORARY_FOLDERS.find(
    (folder) => isWithin(path, [folder]) && (isWithin(folder, [home]) || !isWithin(path, [home])),
  );
}
