/** The entries of a project's copy, with what the file system knows about their use. */

import { lstatSync, readdirSync, utimesSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { isBareRunFolder } from "../own-files.ts";

export interface CopyEntry {
  readonly kind: "folder" | "file" | "link";
  /** A value that changes whenever the entry changes. */
  readonly stamp: string;
  /** A file was read, a folder was listed, or a link was followed. The copy begins with an access time of zero. */
  readonly isUsed: boolean;
}

/** By the path of the original. */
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
  // A process that the migration has left may remove a file meanwhile.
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
