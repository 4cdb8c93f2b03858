/**
 * Finds the inputs of a migration by what it has used. The access times in the copy of the project show which files it
 * read, which folders it listed, and which links it followed.
 */

import { createHash } from "node:crypto";
import { basename, dirname } from "node:path";
import { isWithin, withoutLinks, withParents } from "../sandbox/paths.ts";
import type { ProjectCopy } from "../sandbox/project-copy.ts";
import { keepsAccessTimes } from "./access-times.ts";
import type { CopyEntries } from "./copy-entries.ts";
import { digestOfInputs } from "./inputs.ts";
import { filesIn, isByproduct, pathsNamedIn, stampOfTree, treeAround } from "./outside-code.ts";
import { digestOfTree, withoutRoot } from "./portable-inputs.ts";
import type { CopyUse } from "./saved-state.ts";
import type { VariableDigests } from "./shell-variables.ts";

/** The inputs that a migration used. Paths refer to the original project, not to its copy. */
export interface UsedInputs {
  /** The files whose contents are inputs. */
  readonly files: readonly string[];
  /** The folders whose listings are inputs, because a lookup of a missing file leaves no access time. */
  readonly folders: readonly string[];
  /** Packages and other code that are outside the project's copy, or only symlinked into it. */
  readonly trees: readonly string[];
  /** Set if the result changes project files by absolute path. It is then valid only for a project at this root. */
  readonly onlyAt?: string;
  /** The variables of the shell in which the migration ran. */
  readonly variables?: VariableDigests;
}

/** Lock files always count as inputs, to cover the packages that other packages load. */
const LOCK_FILE = /\/(\.?package-lock\.json|pnpm-lock\.yaml|[\w-]+\.lock|requirements[\w-]*\.txt|go\.sum|pom\.xml)$/;
/**
 * Python files count only if they were read: Python lists a folder to import from it, but always reads what it imports.
 */
const NEVER_BUILT = /\.py$/;

/**
 * Derives a migration's inputs from the access times in the project's copy. `named` lists the paths that its commands
 * mention.
 */
export function usedInputsOf({ before, after }: CopyUse, copy: ProjectCopy, named: readonly string[]): UsedInputs {
  const ofKind = (kind: string) => [...before].flatMap(([path, entry]) => (entry.kind === kind ? path : []));
  const isUsed = (path: string): boolean => after.get(path)?.isUsed ?? true;
  const isInProject = (path: string): boolean => isWithin(path, copy.copied);
  // Count only unchanged files. A replaced or removed file looks used, but does not prove that the command read from
  // the copy.
  const read = ofKind("file").filter((path) => isUsed(path) && after.get(path)?.stamp === before.get(path)?.stamp);
  const ofScripts = pathsNamedIn(read.filter((path) => path.endsWith(".sh")));
  const isBlind = !keepsAccessTimes(copy.base) || read.length === 0 || [...named, ...ofScripts].some(isInProject);
  const listed = new Set(ofKind("folder").filter((path) => isBlind || isUsed(path)));
  // All files in a listed folder count, because a build tool reads only those whose times have changed.
  const mayBeUsed = (path: string): boolean =>
    ((listed.has(dirname(path)) && (isBlind || !NEVER_BUILT.test(path))) || LOCK_FILE.test(path)) && !isByproduct(path);
  const files = ofKind("file").filter((path) => (isUsed(path) && !path.includes("/.git/")) || mayBeUsed(path));
  const ends = ofKind("link").flatMap((path) =>
    (isBlind && isInProject(path)) || isUsed(path) ? withoutLinks(copy.base + path) : [],
  );
  const outside = pathsNamedIn(files).filter((path) => !isInProject(path));
  return {
    files,
    folders: [...new Set([...listed, ...files.map(dirname).flatMap(withParents)])].filter(
      (one) => isInProject(one) && !isByproduct(one),
    ),
    trees: [...new Set([...ends, ...outside.map(treeAround)])].filter(
      (end) => !isWithin(end, [copy.base]) && !isByproduct(end),
    ),
  };
}

/** `entries` must come from a fresh copy. Throws if an input is missing. */
export async function digestOfUsed({ files, folders, trees }: UsedInputs, entries: CopyEntries): Promise<string> {
  const stamps = trees.map((tree) => [tree, stampOfTree(tree)]);
  return digestOf([await digestOfInputs("/", files), namesIn(folders, entries), stamps]);
}

/** Like `digestOfUsed`, for a cache that moves between machines. */
export function portableDigestOfUsed(used: UsedInputs, entries: CopyEntries, root: string): string {
  const names = namesIn(used.folders, entries).map((path) => withoutRoot(path, root));
  return digestOf([names, [...used.files, ...used.trees].map((path) => digestOfTree(path, root))]);
}

export function withPaths(used: UsedInputs, changed: (path: string) => string): UsedInputs {
  const { files, folders, trees } = used;
  return { ...used, files: files.map(changed), folders: folders.map(changed), trees: trees.map(changed) };
}

function namesIn(folders: readonly string[], entries: CopyEntries): readonly string[] {
  const counted = new Set(folders);
  return [...entries.keys()].filter((path) => counted.has(dirname(path)) && !isByproduct(path)).sort();
}

function digestOf(found: readonly unknown[]): string {
  return createHash("sha256").update(JSON.stringify(found)).digest("hex");
}

/** The name of an input that the user has changed since the copy was made. */
export function changedSince(paths: readonly string[], sinceMs: number): string | undefined {
  for (const root of paths) {
    for (const { path, ctimeMs } of filesIn(root)) if (ctimeMs > sinceMs) return basename(path);
  }
  return undefined;
}
