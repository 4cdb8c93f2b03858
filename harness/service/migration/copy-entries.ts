/**
 * Lists the files, folders, and links in the sandbox's copy of a project. Their access times show which ones were used.
 */

import { lstatSync, readdirSync, utimesSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { isBareRunFolder } from "../own-files.ts";

export interface CopyEntry {
  readonly kind: "folder" | "file" | "link";
  /** A value that changes whenever the entry changes. */
  readonly stamp: string;
  /**
   * True if the file was read, the folder was listed, or the link was followed. Access times in the copy start at zero.
   */
  readonly isUsed: boolean;
}

/** The entries of the project's copy, keyed by their paths in the original project. */
export type CopyEntries = ReadonlyMap<string, CopyEntry>;

/** Caches and logs are ignored. Each environment makes its own, and they often contain its path or a port. */
const OF_ENVIRONMENT = /\/(__pycache__|node_modules\/\.cache|[a-z][^/]*\.(log|pid))$/i;

/** Lists all entries, without marking folders as used. With `isFirst`, it also clears earlier listings of folders. */
export function entriesIn(
  base: string,
  isFirst = false,
  folder = "",
  entries = new Map<string, CopyEntry>(),
): CopyEntries {
  // Tolerate missing entries, because a background process of the migration may still delete files.
  for (const name of orElse(() => readdirSync(`${base}${folder}`), [])) {
    const path = `${folder}/${name}`;
    const facts = OF_ENVIRONMENT.test(path) ? undefined : lstatSync(base + path, { throwIfNoEntry: false });
    if (facts === undefined || facts.isSocket() || (facts.isDirectory() && isBareRunFolder(path))) continue;
    const isUsed = facts.atimeMs > 0;
    if (facts.isDirectory()) {
      entriesIn(base, isFirst, path, entries.set(path, { kind: "folder", stamp: "", isUsed }));
      orElse(() => utimesSync(base + path, isFirst ? 0 : facts.atime, facts.mtime), undefined);
    } else {
      const stamp = `${facts.ctimeMs} ${facts.mtimeMs} ${facts.size}`;
      entries.set(path, { kind: facts.isSymbolicLink() ? "link" : "file", stamp, isUsed });
    }
  }
  return entries;
}
