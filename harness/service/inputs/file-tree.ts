/** Lists the files below a folder, grouped by the installed package to which they belong. */

import { type Dirent, lstatSync, readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { isByproduct } from "./byproducts.ts";
import { factsThroughCopy } from "./copy-links.ts";

/** The most entries to list in a tree, without and with its packages. More would delay each run by many seconds. */
const ENTRIES_MAX = { sources: 150_000, all: 1_000_000 };

/** The folder of Idemproof's compiled code. */
export const OWN_CODE = resolve(import.meta.dirname, "../../..");

const HOLDS_PACKAGES = /\/(node_modules(\/\.pnpm|\/@[^/]+)?|(site|dist)-packages)$/;
/** Caches, documents, and types. The last two kinds are the notes of pip and pnpm, which differ after each install. */
const NEVER_RUNS =
  /^(__pycache__|\.git|\.cache|\.tmp|\.vite[\w-]*)$|\.(md|map|d\.[cm]?ts|pyi)$|^RECORD$|^\.(modules\.yaml|pnpm-workspace-state.*)$/;

export interface TreePart {
  /** The folder of a package, or the root for all other files. */
  readonly path: string;
  readonly files: string[];
  readonly links: string[];
}

type Entry = Pick<Dirent, "isDirectory" | "isFile" | "isSymbolicLink">;

/** Follows no link, and enters none of the `skipped` paths. Throws if there are too many files. */
export function partsOfTree(root: string, skipped: ReadonlySet<string> = new Set()): readonly TreePart[] {
  const rest: TreePart = { path: root, files: [], links: [] };
  const parts = [rest];
  const count = { sources: 0, all: 0 };
  const add = (path: string, listed: Entry, part: TreePart): void => {
    const entry = listed.isSymbolicLink() ? orElse<Entry>(() => factsThroughCopy(path), listed) : listed;
    if (entry.isFile()) part.files.push(path);
    else if (entry.isSymbolicLink()) part.links.push(path);
    else if (entry.isDirectory()) walk(path, part);
  };
  const walk = (folder: string, part: TreePart): void => {
    const holdsPackages = part === rest && HOLDS_PACKAGES.test(folder);
    const isOfSources = part === rest && !holdsPackages && root !== OWN_CODE;
    for (const entry of orElse(() => readdirSync(folder, { withFileTypes: true }), []).sort(byName)) {
      const path = `${folder}/${entry.name}`;
      if (NEVER_RUNS.test(entry.name) || skipped.has(path) || (isOfSources && isByproduct(path))) continue;
      count.all += 1;
      if (isOfSources) count.sources += 1;
      if (count.sources > ENTRIES_MAX.sources || count.all > ENTRIES_MAX.all)
        throw new Error(`it may use ${root}, which has too many files to compare`);
      const isPackage = holdsPackages && !HOLDS_PACKAGES.test(path);
      const owner = isPackage ? { path, files: [], links: [] } : part;
      if (isPackage) parts.push(owner);
      add(path, entry, owner);
    }
  };
  const facts = orElse(() => lstatSync(root), undefined);
  if (facts && !NEVER_RUNS.test(basename(root))) add(root, facts, rest);
  return parts.filter(({ files, links }) => files.length + links.length > 0);
}

function byName(one: Dirent, other: Dirent): number {
  return one.name < other.name ? -1 : 1;
}
