/** Decides which SQLite files of an environment are watched, and which of them may get triggers. */
import { realpath } from "node:fs/promises";
import type { ChangeLog } from "../../probes/tables/change-log.ts";
import { type FileContext, pathOf, SQLITE_PREFIX } from "./access.ts";
import { isInside, sqliteFilesBelow } from "./scratch-files.ts";

interface Search extends FileContext {
  /** Also watch the files in the scratch folder that no URL names. */
  readonly searches: boolean;
  readonly signal: AbortSignal;
  readonly isEndless?: boolean;
}

/** `places`: URLs, of any store. A text says why a file has no log. */
export async function sqliteLogs(
  places: readonly string[],
  search: Search,
): Promise<Record<"named" | "found", readonly Promise<ChangeLog | string>[]>> {
  const { scratch } = search.names;
  const real = (paths: readonly string[]) => Promise.all(paths.map((path) => realpath(path).catch(() => path)));
  const urls = places.filter((place) => place.startsWith(SQLITE_PREFIX));
  const named = new Set(await real(urls.map((url) => pathOf(url, search))));
  const found = await real(scratch !== undefined && search.searches ? await sqliteFilesBelow(scratch) : []);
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
  return { named: [...named].map(open), found: found.filter((path) => !named.has(path)).map(open) };
}
