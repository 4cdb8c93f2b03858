/**
 * Finds what commands may use besides the sources of their project: all installed packages, the ends of links, the
 * programs on `PATH`, and the files elsewhere that a command, a setting, or a source names.
 */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { templatesOf } from "../../model/target/target-start.ts";
import { placeInCache } from "../machine/cache.ts";
import { projectText } from "../machine/files.ts";
import { ownEnvironment } from "../process/reaper.ts";
import { isCommonFolder, isWithin, withParents } from "../sandbox/paths.ts";
import type { TargetStart } from "../start/target-command.ts";
import { isByproduct } from "./byproducts.ts";
import { type Programs, programsOf, programsSpawnedIn } from "./command-programs.ts";
import { resolvedIn } from "./copy-links.ts";
import { OWN_CODE, partsOfTree } from "./file-tree.ts";
import { isFile, type Project, treeAround, treesInSetting, treesInSource } from "./named-paths.ts";
import { pythonPackagesOf } from "./python-packages.ts";
import { isLasting } from "./shell-variables.ts";
import type { Tree } from "./tree-digests.ts";

/** A runtime reads these variables itself, so no source needs to name them. */
const SEARCH_PATHS = ["PYTHONPATH", "NODE_PATH", "CLASSPATH", "NODE_OPTIONS", "GEM_HOME", "LD_PRELOAD"];
const PACKAGE_FOLDER = /^.*?\/(node_modules|vendor|\.yarn)(?=\/|$)|^.*(?=\/pyvenv\.cfg$)/;
/** Files in a tree that may point to code elsewhere, as after `pip install -e`. */
const NAMING_FILE = /-packages\/(__editable__[^/]*\.py|[^/]+\.(pth|egg-link))$/;
const WITHOUT_PATHS = /lock(\.json|\.yaml)?$|\.(map|svg|html?|css|csv|po)$|\/go\.sum$/;
const USES_NODE = /^(node|nodejs|bun|deno|npm|npx|pnpm|yarn)$/;

export interface Use extends Project {
  readonly commands: readonly string[];
  readonly start: TargetStart | undefined;
  /** The files of the project that the commands may read. */
  readonly sources: readonly string[];
  /** The project's folders of installed packages. */
  readonly packages: readonly string[];
  /** Further files and folders that count. */
  readonly more?: readonly string[];
  /** Whether the caller compares all sources of the project. If not, those that a package links to count here. */
  readonly comparesSources: boolean;
}

export interface OutsideInputs {
  readonly trees: readonly Tree[];
  /** The commands, and the text of the scripts that they run. */
  readonly scripts: string;
}

/** Throws if it cannot tell what the commands use. */
export function outsideInputsOf(use: Use): OutsideInputs {
  const { commands, start, directory, packages, more = [] } = use;
  const settings = [...Object.values(start?.env ?? {}), ...Object.values(start ? templatesOf(start) : {})].join("\n");
  const sources = use.sources.flatMap((path) => (WITHOUT_PATHS.test(path) ? [] : { path, text: projectText(path) }));
  const spawned = sources.flatMap(({ text }) => programsSpawnedIn(text));
  const programs = programsOf([...commands, ...spawned], directory, start?.env["PATH"]);
  const values = valuesReadBy([settings, programs.scripts, ...sources.map(({ text }) => text)]);
  const hasOwnEnvironment = packages.some((one) => existsSync(join(one, "pyvenv.cfg")));
  const roots = [
    ...packages,
    ...more,
    ...pythonPackagesOf(programs, use, hasOwnEnvironment),
    ...treesOfPrograms(programs, use),
    ...treesInSetting([programs.scripts, settings, ...SEARCH_PATHS.map((name) => process.env[name])].join("\n"), use),
    ...treesInSource(values.join("\n"), directory, use),
    ...sources.flatMap(({ path, text }) => treesNamedBy(path, text, use)),
    // Libraries also search the folders above the service for `.env`.
    ...withParents(dirname(directory)).flatMap((folder) => (isWithin(folder, use.copied) ? [] : join(folder, ".env"))),
  ];
  const usesNode = programs.paths.some((path) => USES_NODE.test(basename(path)));
  return { trees: treesFrom(roots, use, usesNode), scripts: programs.scripts };
}

/** Among the paths of a project's entries: the outermost folders that hold installed packages. */
export function packageFoldersAmong(paths: readonly string[], { copied }: Project): readonly string[] {
  const folders = copied.flatMap((root) =>
    paths.flatMap((path) => {
      const folder = path.startsWith(`${root}/`) && PACKAGE_FOLDER.exec(path.slice(root.length))?.[0];
      return folder ? root + folder : [];
    }),
  );
  return [...new Set(folders)];
}

/** The values of the shell's variables that these texts may read, and those that name an env file. */
function valuesReadBy(texts: readonly string[]): readonly string[] {
  return Object.entries(process.env).flatMap(([name, value = ""]) => {
    if (!value.includes("/") || !isLasting(name)) return [];
    return /\.env\b/.test(value) || texts.some((text) => text.includes(name)) ? value : [];
  });
}

function treesNamedBy(path: string, text: string, use: Use): readonly string[] {
  return /\.(pth|egg-link)$/.test(path) ? treesInSetting(text, use) : treesInSource(text, dirname(path), use);
}

function treesOfPrograms({ paths }: Programs, use: Use): readonly string[] {
  const sources = new Set(use.sources);
  return paths.flatMap((given) => {
    const path = resolvedIn(use.copied, given);
    if (isWithin(path, use.copied)) return use.comparesSources && !sources.has(path) && !isByproduct(path) ? path : [];
    if (isWithin(path, [OWN_CODE])) return [];
    // A global package has its dependencies in its own folder, except with pnpm.
    const [global] = /^.*?\/lib\/node_modules\/(@[^/]+\/)?[^/]+/.exec(path) ?? [];
    return global ?? (/\/node_modules\//.test(path) ? treeAround(path, use) : path);
  });
}

/** Lists each root, and what its links and its editable installs lead to. */
function treesFrom(given: readonly string[], use: Use, usesNode: boolean): readonly Tree[] {
  const { directory, copied, comparesSources } = use;
  const above = (path: string): readonly string[] =>
    usesNode ? [...withParents(dirname(path)), "/"].map((folder) => join(folder, "node_modules")) : [];
  const roots = new Set([...given, ...above(directory)]);
  // Idemproof's own cache changes in each run, and a folder around the project may hold it.
  const skipped = new Set([...copied, dirname(dirname(placeInCache(ownEnvironment(), "", "file")))]);
  const trees: Tree[] = [];
  for (const one of roots) {
    const root = resolvedIn(copied, one);
    if (!existsSync(root) || trees.some((tree) => tree.root === root || isListedIn(tree, root))) continue;
    const parts = partsOfTree(root, skipped);
    trees.push({ root, parts });
    const isInProject = isWithin(root, copied);
    const ends = parts.flatMap(({ links }) => links.map((link) => resolvedIn(copied, link)));
    const notes = parts.flatMap(({ files }) => files.filter((path) => NAMING_FILE.test(path)));
    for (const end of ends) {
      const isCompared = isWithin(end, [root, OWN_CODE]) || (comparesSources && isWithin(end, copied));
      if (!isCompared && !isCommonFolder(end) && !isWithin(directory, [end])) roots.add(end);
    }
    for (const path of notes) for (const tree of treesNamedBy(path, projectText(path), use)) roots.add(tree);
    if (!isInProject && !isFile(root) && !root.includes("/node_modules"))
      for (const folder of above(root)) roots.add(folder);
  }
  return trees;
}

function isListedIn({ root, parts }: Tree, path: string): boolean {
  if (!isWithin(path, [root])) return false;
  if (parts.some((part) => part.path === path)) return true;
  return parts.some((part) => part.files.some((file) => file === path || file.startsWith(`${path}/`)));
}
