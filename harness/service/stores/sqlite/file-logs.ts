/** Decides which SQLite files of an environment are watched, and which of them may get triggers. */
import { statSync } from "node:fs";
import { realpath } from "node:fs/promises";
import { relative } from "node:path";
import type { ServiceFolder } from "../../running-target.ts";
import type { ChangeLog } from "../changes/change-log.ts";
import { type FileContext, pathOf, SQLITE_PREFIX } from "./access.ts";
import { isInside, sqliteFilesBelow } from "./scratch-files.ts";

interface Search extends FileContext {
  /**
   * If true, also watch SQLite files that no URL names but that are found in the scratch folder or the project's copy.
   */
  readonly searches: boolean;
  readonly folder?: ServiceFolder | undefined;
  readonly hasSqlServer?: boolean;
  readonly signal: AbortSignal;
  readonly isEndless?: boolean;
}

/** Only files with these extensions are checked in a project, because it has too many files to open them all. */
const USUAL_NAME = /\.(db|sqlite)3?$/i;

/** The files that `places` names, those in the scratch folder, and those in the project's copy. */
export async function sqliteFilesOf(places: readonly string[], search: Search) {
  const { scratch } = search.names;
  const { folder, searches } = search;
  const real = (paths: readonly string[]) => Promise.all(paths.map((path) => realpath(path).catch(() => path)));
  const urls = places.filter((place) => place.startsWith(SQLITE_PREFIX));
  return {
    named: new Set(await real(urls.map((url) => pathOf(url, search)))),
    found: await real(scratch !== undefined && searches ? await sqliteFilesBelow(scratch) : []),
    inCopy: folder?.copy && searches ? await sqliteFilesBelow(folder.path, USUAL_NAME) : [],
  };
}

/** `places` may contain URLs of any store. Each result is a log, or the reason why the file has none. */
export async function sqliteLogs(
  places: readonly string[],
  search: Search,
): Promise<Record<"named" | "found", readonly Promise<ChangeLog | string>[]>> {
  const { scratch } = search.names;
  const { named, found, inCopy } = await sqliteFilesOf(places, search);
  const open = async (path: string): Promise<ChangeLog | string> => {
    const isOwn = scratch !== undefined && (await isInside(scratch, path));
    const options = {
      signal: search.signal,
      isOwnDatabase: isOwn,
      isOwnServer: isOwn,
      isEndless: search.isEndless ?? false,
    };
    return (await import("./change-log.ts")).openChangeLog(path, options);
  };
  // If the service has another database, a SQLite file in the project is usually a fixture or a leftover.
  const hasOthers = search.hasSqlServer === true || named.size + found.length > 0;
  const ofCopy = inCopy
    .filter((path) => !named.has(path))
    .flatMap((path) => (hasOthers ? noteOn(path, search) : open(path)));
  return { named: [...named].map(open), found: [...found.filter((path) => !named.has(path)).map(open), ...ofCopy] };
}

function noteOn(path: string, { folder, directory }: Search): Promise<string>[] {
  const times = [path, `${path}-wal`].map((one) => statSync(one, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  if (Math.max(...times) < (folder?.readyMs ?? 0)) return [];
  const url = `${SQLITE_PREFIX}${relative(directory, path)}`;
  return [Promise.resolve(`writes to ${url} are not watched, because tables.on does not name it`)];
}
