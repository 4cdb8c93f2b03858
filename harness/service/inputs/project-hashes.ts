/** Hashes the sources that the service and its test can read. It does not use Git, and it also hashes files that Git ignores. */

import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { RUN_MARKS } from "../../core/run-marks.ts";
import { copyBaseOf } from "../../core/user-paths.ts";
import { RUN_FILES } from "../../history/report-directory.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import type { Target } from "../../model/target/target.ts";
import { isRunFolder } from "../own-files.ts";
import type { Extent } from "../sandbox/copy-extent.ts";
import { planOf } from "../sandbox/copy-plan.ts";
import { factsOf, isWithin, withoutLinks, withParents } from "../sandbox/paths.ts";
import { isByproduct } from "./byproducts.ts";
import { packageFoldersAmong } from "./outside-inputs.ts";
import { digestOfFiles } from "./tree-digests.ts";

/**
 * Limits the bytes to read from one file and from all files, because reading more is too slow. Beyond a limit, we hash
 * a file's size and modification time instead of its content.
 */
const READ_BYTES_MAX = { file: 4 * 2 ** 20, all: 256 * 2 ** 20 };
const OF_RUNS: readonly string[] = [...RUN_FILES, ...Object.values(RUN_MARKS), "shard.json"];

export interface ProjectHashes {
  /** A hash for each file. The paths are relative to the target file. */
  readonly files: Readonly<Record<string, string>>;
  /** The absolute paths of the text files. */
  readonly texts: readonly string[];
}

/** `ownPaths` are not hashed, such as the target file and the report folder. Throws if there are too many files. */
export function projectHashesOf(
  target: Target,
  extent: Extent,
  salt: string,
  ownPaths: readonly string[],
): ProjectHashes {
  const files = new Map<string, string>();
  const texts: string[] = [];
  let bytesLeft = READ_BYTES_MAX.all;
  for (const path of sourcesOf(target, extent, ownPaths)) {
    const facts = orElse(() => statSync(path), undefined);
    if (!facts?.isFile()) continue;
    const isRead = facts.size <= Math.min(READ_BYTES_MAX.file, bytesLeft);
    if (isRead) bytesLeft -= facts.size;
    const bytes = isRead ? orElse(() => readFileSync(path), undefined) : undefined;
    if (bytes && !bytes.includes(0)) texts.push(path);
    // The merge base is checked out anew for each run, so the times of its files say nothing.
    const unread = () => (copyBaseOf(path) ? digestOfFiles([path], path, path) : `${facts.size} ${facts.mtimeMs}`);
    const digest = createHash("sha256")
      .update(salt)
      .update(bytes ?? unread());
    files.set(relative(extent.targetDirectory, path), digest.digest("base64url").slice(0, 12));
  }
  return { files: Object.fromEntries(files), texts };
}

/**
 * Takes the files that a build has written or removed from `after`, because the service runs those. A later edit may
 * have missed the service's copy, so such a file keeps its hash from `before`.
 */
export function withBuiltFiles(
  before: ProjectHashes,
  after: ProjectHashes,
  { targetDirectory }: Extent,
  installedMs: number,
): ProjectHashes {
  const files = Object.keys({ ...before.files, ...after.files }).flatMap((name) => {
    const isBuilt = (): boolean => {
      // For a removed file, the time of the nearest folder counts.
      const facts = withParents(resolve(targetDirectory, name)).map(factsOf).find(Boolean);
      return facts !== undefined && Math.floor(facts.ctimeMs) <= installedMs;
    };
    const digest = (before.files[name] !== after.files[name] && isBuilt() ? after : before).files[name];
    return digest === undefined ? [] : [[name, digest] as const];
  });
  return { files: Object.fromEntries(files), texts: after.texts };
}

/** The folders of installed packages in the project, and the trees that the sandbox links instead of copying them. */
export function linkedTreesOf({ file }: Target, extent: Extent) {
  const { entries, exits } = planOf(extent);
  const { sandbox } = file.start ?? {};
  const linked = extent.linked.slice(0, typeof sandbox === "object" ? (sandbox.link?.length ?? 0) : 0);
  const paths = entries.map(({ path }) => path);
  return { packages: packageFoldersAmong(paths, extent), more: [...linked, ...exits.map(({ to }) => to)] };
}

function sourcesOf(target: Target, extent: Extent, ownPaths: readonly string[]): readonly string[] {
  const all = planOf(extent).entries.filter(({ path }) => isWithin(path, extent.copied));
  const packages = packageFoldersAmong(
    all.map(({ path }) => path),
    extent,
  );
  const inside = all.filter(({ path }) => !isWithin(path, packages));
  const journeys = Object.entries(target.file.journeys ?? {});
  const snapshots = journeys.map(([name, one]) => resolve(target.directory, snapshotNameOf(name, one)));
  const recordings = journeys.flatMap(([, { file = [] }]) =>
    [file].flat().map((path) => resolve(target.directory, path)),
  );
  const reports = inside.flatMap(({ kind, path }) => (kind === "folder" && isRunFolder(path) ? path : []));
  const own = [...ownPaths, ...snapshots, ...reports].map(withoutLinks);
  // The report folder is normally not hashed. But if it contains the project, that would skip all project files. In
  // that case, skip only the files that a run writes.
  const leftOut = own.flatMap((path) =>
    isWithin(extent.directory, [path]) ? OF_RUNS.map((name) => resolve(path, name)) : path,
  );
  const paths = [...inside.flatMap(({ kind, path }) => (kind === "folder" ? [] : path)), ...recordings];
  return paths.filter((path) => !isByproduct(path) && !isWithin(path, leftOut));
}
