/**
 * Finds the inputs of a migration by what it has used. The access times in the copy of the project show which files it
 * read, which folders it listed, and which links it followed.
 */

import { statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { isByproduct } from "../inputs/byproducts.ts";
import { namesProjectPath } from "../inputs/named-paths.ts";
import type { VariableDigests } from "../inputs/shell-variables.ts";
import { digestOfFiles, type PartDigest } from "../inputs/tree-digests.ts";
import { fileText } from "../machine/files.ts";
import { isWithin, withoutLinks, withParents } from "../sandbox/paths.ts";
import type { ProjectCopy } from "../sandbox/project-copy.ts";
import { keepsAccessTimes } from "./access-times.ts";
import type { Digests } from "./changed-inputs.ts";
import type { CopyEntries } from "./copy-entries.ts";
import { withoutRoot } from "./portable-inputs.ts";
import type { CopyUse } from "./saved-state.ts";

/** The inputs that a migration used. Paths refer to the original project, not to its copy. */
export interface UsedInputs {
  /** The files whose contents are inputs. */
  readonly files: readonly string[];
  /** The folders whose listings are inputs, because a lookup of a missing file leaves no access time. */
  readonly folders: readonly string[];
  /** The ends of the links that it followed out of the project's copy. */
  readonly trees: readonly string[];
  /** Set if the result changes project files by absolute path. It is then valid only for a project at this root. */
  readonly onlyAt?: string;
  /** The variables of the shell in which the migration ran. */
  readonly variables?: VariableDigests;
}

/** Lock files always count as inputs, to cover the packages that a tool such as Go or Maven keeps elsewhere. */
const LOCK_FILE = /\/(\.?package-lock\.json|pnpm-lock\.yaml|[\w-]+\.lock|requirements[\w-]*\.txt|go\.sum|pom\.xml)$/;
/**
 * Python files count only if they were read: Python lists a folder to import from it, but always reads what it imports.
 */
const NEVER_BUILT = /\.py$/;

/** Derives a migration's inputs from the access times in the project's copy. `settings` has its command and variables. */
export function usedInputsOf({ before, after }: CopyUse, copy: ProjectCopy, settings: string): UsedInputs {
  const ofKind = (kind: string) => [...before].flatMap(([path, entry]) => (entry.kind === kind ? path : []));
  const isUsed = (path: string): boolean => after.get(path)?.isUsed ?? true;
  const isInProject = (path: string): boolean => isWithin(path, copy.copied);
  // Count only unchanged files. A replaced or removed file looks used, but does not prove that the command read from
  // the copy.
  const read = ofKind("file").filter((path) => isUsed(path) && after.get(path)?.stamp === before.get(path)?.stamp);
  const ofScripts = read.filter((path) => path.endsWith(".sh")).map(fileText);
  const isBlind =
    !keepsAccessTimes(copy.base) || read.length === 0 || namesProjectPath([settings, ...ofScripts].join("\n"), copy);
  const listed = new Set(ofKind("folder").filter((path) => isBlind || isUsed(path)));
  // All files in a listed folder count, because a build tool reads only those whose times have changed.
  const mayBeUsed = (path: string): boolean =>
    ((listed.has(dirname(path)) && (isBlind || !NEVER_BUILT.test(path))) || LOCK_FILE.test(path)) && !isByproduct(path);
  const files = ofKind("file").filter((path) => (isUsed(path) && !path.includes("/.git/")) || mayBeUsed(path));
  const ends = ofKind("link").flatMap((path) =>
    (isBlind && isInProject(path)) || isUsed(path) ? withoutLinks(copy.base + path) : [],
  );
  return {
    files,
    folders: [...new Set([...listed, ...files.map(dirname).flatMap(withParents)])].filter(
      (one) => isInProject(one) && !isByproduct(one),
    ),
    trees: [...new Set(ends)].filter((end) => !isWithin(end, [copy.base]) && !isByproduct(end)),
  };
}

/**
 * A digest for each used file, and an empty one for each other entry of a used folder. `entries` must come from a fresh
 * copy. The result is the same wherever the project's `root` lies.
 */
export function digestsOfUsed({ files, folders }: UsedInputs, entries: CopyEntries, root: string): Digests {
  return Object.fromEntries([
    ...namesIn(folders, entries).map((path) => [withoutRoot(path, root), ""]),
    ...files.map((path) => [withoutRoot(path, root), digestOfFiles([path], path, root)]),
  ]);
}

export function digestsOfOutside(outside: readonly PartDigest[], root: string): Digests {
  return Object.fromEntries(outside.map(({ path, digest }) => [withoutRoot(path, root), digest]));
}

export function withPaths(used: UsedInputs, changed: (path: string) => string): UsedInputs {
  const { files, folders, trees } = used;
  return { ...used, files: files.map(changed), folders: folders.map(changed), trees: trees.map(changed) };
}

function namesIn(folders: readonly string[], entries: CopyEntries): readonly string[] {
  const counted = new Set(folders);
  return [...entries.keys()].filter((path) => counted.has(dirname(path)) && !isByproduct(path)).sort();
}

/** The name of an input that the user has changed since the copy was made. */
export function changedSince(
  { files }: UsedInputs,
  outside: readonly PartDigest[],
  sinceMs: number,
): string | undefined {
  const path =
    files.find((one) => statSync(one).ctimeMs > sinceMs) ?? outside.find(({ changedMs }) => changedMs > sinceMs)?.path;
  return path && basename(path);
}
