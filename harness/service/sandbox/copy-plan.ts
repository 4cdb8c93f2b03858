/**
 * Plans the copy of a project. A dependency folder becomes a real folder with one link for each package. So workspace
 * links point into the copy, and a cache next to the packages belongs to the run.
 */

import { type Dirent, existsSync, lstatSync, readdirSync, readlinkSync, type Stats } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { RUN_MARKS } from "../../core/run-marks.ts";
import { isRunFolder } from "../own-files.ts";
import type { Extent } from "./copy-extent.ts";
import { isCommonFolder, isWithin, TEMPORARY_FOLDERS, withoutLinks, withParents } from "./paths.ts";

/** `path` is the original path. A `script` is a file whose absolute project paths must be rewritten to the copy. */
export type Entry = { readonly path: string } & (
  | { readonly kind: "folder" }
  | { readonly kind: "file" | "script"; readonly facts: Stats }
  | { readonly kind: "link"; readonly to: string }
);

export interface CopyPlan {
  /** Each folder is listed before its entries. */
  readonly entries: Entry[];
  /** The project's symbolic links that point outside the project. */
  readonly exits: { readonly link: string; readonly to: string }[];
  /** Linked build caches, which their tools must be able to write. */
  readonly caches: string[];
  files: number;
  bytes: number;
}

/** What a folder contains. A `way` is only a parent folder of the project. */
type Contents = "way" | "sources" | "packages" | "venv" | "git";

/**
 * The largest project that is copied. Each environment has its own copy, so a larger one would take minutes or fill the
 * disk.
 */
const LIMITS = { files: 100_000, bytes: 2 * 2 ** 30 };
/** Dependency files above this size are assumed to be binaries, and are linked instead of copied. */
const SCRIPT_BYTES_MAX = 256 * 1024;
/** Temporary folders of other runs. They are skipped, because they may disappear at any time. */
const OF_A_RUN = /^idemproof-(copy|sb|files|snapshots)-/;
/**
 * These packages are copied, not linked, because they find the project from their own path or are generated from it.
 */
const BOUND_PACKAGE =
  /\/node_modules\/(\.prisma|prisma|@prisma\/(client|engines)|app-root-path)$|\/\.pnpm\/(prisma|@prisma\+(client|engines))@[^/]*$|\/vendor\/(composer|bin)$/;
const PACKAGE_CACHE = /\/node_modules\/\.(cache|tmp|vite[\w-]*)$/;
const VENV_FOLDER = /^(bin|lib|lib64|(python|pypy)[\d.]+t?|site-packages)$/;

export function planOf(extent: Extent, limits = LIMITS): CopyPlan {
  const plan: CopyPlan = { entries: [], exits: [], caches: [], files: 0, bytes: 0 };
  const ways = new Set([...extent.copied, extent.targetDirectory].flatMap(withParents));
  const walk = (folder: string, contents: Contents): void => {
    plan.entries.push({ kind: "folder", path: folder });
    for (const entry of entriesIn(folder, ways)) {
      const path = join(folder, entry.name);
      const around = extent.linked.includes(path) ? "way" : extent.copied.includes(path) ? "sources" : contents;
      if (!ways.has(path) && isLeftOut(path, entry.name, around)) continue;
      const inside = entry.isDirectory() ? (contentsOf(path, around, plan) ?? (ways.has(path) ? "way" : null)) : null;
      if (inside !== null) walk(path, inside);
      else if (entry.isSymbolicLink()) addLink(path, around, extent, plan);
      else if (entry.isFile() && around !== "way") addFile(path, around, plan);
      else plan.entries.push({ kind: "link", path, to: path });
      if (plan.files > limits.files || plan.bytes > limits.bytes) {
        const limit = `${limits.files.toLocaleString("en")} files or ${limits.bytes / 2 ** 30} GiB`;
        const found = `the project ${extent.root} is too large to copy: it has more than ${limit}, without its dependencies`;
        throw new Failure("usage", `${found}. ${linkAdvice(plan, extent)}`);
      }
    }
  };
  walk("/", "way");
  return plan;
}

/**
 * Suggests linking the largest part of the project instead of copying it, except the folder in which the commands run.
 */
export function linkAdvice({ entries }: CopyPlan, { directory }: Extent): string {
  const costs = new Map<string, number>();
  for (const entry of entries) {
    if (entry.kind !== "file") continue;
    const [part = ""] = /^(\.\.\/)*[^/]+/.exec(relative(directory, entry.path)) ?? [];
    costs.set(part, (costs.get(part) ?? 0) + 1 / LIMITS.files + entry.facts.size / LIMITS.bytes);
  }
  const [largest = ""] = [...costs].sort(([, one], [, other]) => other - one)[0] ?? [];
  const path = JSON.stringify(largest.startsWith("../") ? largest : `./${largest}`);
  return `Leave out what the service does not change, in start: sandbox: { link: [${path}] }`;
}

/** Lists a folder. If a parent of the project cannot be listed, returns only the entries that lead to the project. */
function entriesIn(folder: string, ways: ReadonlySet<string>) {
  type Listed = Pick<Dirent, "name" | "isDirectory" | "isFile" | "isSymbolicLink">;
  return (
    orElse<readonly Listed[] | null>(() => readdirSync(folder, { withFileTypes: true }), null) ??
    [...ways]
      .filter((path) => dirname(path) === folder && existsSync(path))
      .map((path): Listed => Object.assign(lstatSync(path), { name: basename(path) }))
  );
}

/** Skips compiled Python, which contains its source's path, and histories, which can be larger than the project. */
function isLeftOut(path: string, name: string, around: Contents): boolean {
  if (around === "way") return OF_A_RUN.test(name);
  if (name === RUN_MARKS.progress) return isRunFolder(dirname(path));
  return name === "__pycache__" || name === "history.ndjson" || PACKAGE_CACHE.test(path);
}

/** Returns null if the folder is linked instead of copied. */
function contentsOf(path: string, around: Contents, plan: CopyPlan): Contents | null {
  const name = basename(path);
  switch (around) {
    case "way":
      return null;
    case "git":
      return /\/\.git\/(objects|lfs|modules|worktrees|logs)$/.test(path) ? null : "git";
    case "venv":
      return VENV_FOLDER.test(name) && basename(dirname(path)) !== "site-packages" ? "venv" : null;
    case "packages":
      if (BOUND_PACKAGE.test(path)) return "sources";
      if (name === ".pnpm")
        return readdirSync(path).some((one) => BOUND_PACKAGE.test(join(path, one))) ? "packages" : null;
      if (/\/node_modules\/(\.bin|@[^/]+)$/.test(path)) return "packages";
      // Copy other dot folders. They are not packages, but hold a tool's state.
      return /\/node_modules\/\.(?!store$|bun$|deno$|ignored)[^/]+$/.test(path) ? "sources" : null;
    case "sources":
      return contentsInSources(path, name, plan);
  }
}

function contentsInSources(path: string, name: string, plan: CopyPlan): Contents | null {
  const has = (file: string) => existsSync(join(path, file));
  if (name === ".git") return "git";
  if (name === "node_modules" || name === ".yarn") return "packages";
  if (name === "vendor" && ["autoload.php", "modules.txt", "bundle"].some(has)) return "packages";
  if (has("pyvenv.cfg")) return "venv";
  if (name === "target" && has("CACHEDIR.TAG")) {
    plan.caches.push(path);
    return null;
  }
  const isForeign = /\/\.(hg|tox|terraform|pnpm-store|idemproof\/(runs|failures|kafka))$/.test(path);
  return isForeign || has("conda-meta") || TEMPORARY_FOLDERS.includes(path) ? null : "sources";
}

function addFile(path: string, around: Contents, plan: CopyPlan): void {
  // Skip a file that has disappeared. The developer's running server may have removed it.
  const facts = orElse(() => lstatSync(path), null);
  if (facts === null) return;
  const isDependency = around === "packages" || around === "venv";
  if (isDependency && facts.size > SCRIPT_BYTES_MAX) {
    plan.entries.push({ kind: "link", path, to: path });
    return;
  }
  plan.entries.push({ kind: isDependency ? "script" : "file", path, facts });
  plan.files += 1;
  plan.bytes += facts.size;
}

/**
 * Plans the copy of a symbolic link. A relative link stays unchanged, because the copy mirrors all of the project's
 * parent folders.
 */
function addLink(path: string, around: Contents, { copied }: Extent, plan: CopyPlan): void {
  const text = orElse(() => readlinkSync(path), path);
  const end = withoutLinks(resolve(dirname(path), text));
  const isInside = isWithin(end, copied);
  plan.entries.push({
    kind: "link",
    path,
    to: isInside && isAbsolute(text) ? relative(dirname(path), end) || "." : text,
  });
  if (!isInside && around === "sources" && !isCommonFolder(end) && !isWithin(text, ["/dev", "/proc"]))
    plan.exits.push({ link: path, to: end });
}
