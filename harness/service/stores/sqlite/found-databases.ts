/**
 * Saves and restores all SQLite files in a folder as one store. It searches each time, because a service may create a
 * file at any time.
 */
import { statSync } from "node:fs";
import { messageOf } from "../../../core/fail.ts";
import type { RestorableStore } from "../../../model/run/store-state.ts";
import { joinedStore, type Search } from "../joined-state.ts";
import { namedStore } from "../named-store.ts";
import { TooManyRows } from "../row-budget.ts";
import { RestorableFile } from "./restorable.ts";

interface Options {
  readonly owners: Map<string, string>;
  readonly signal: AbortSignal;
  readonly scratch: string | undefined;
  readonly logsWrites: boolean;
}

/** `search` gives the path of each file as its `id`. */
export function foundDatabases(search: Search, { owners, signal, scratch, logsWrites }: Options) {
  const failures = new Map<string, string>();
  const openedMs = Date.now();
  const isWritten = (path: string) => (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) > openedMs;
  const files = new Map<string, RestorableFile>();
  const hasWrites = (path: string): boolean => [path, `${path}-wal`].some(isWritten);
  const staysLocked = async (withinMs: number): Promise<boolean> => {
    for (const [path, file] of files) if (hasWrites(path) && (await file.staysLocked(withinMs))) return true;
    return false;
  };
  const open = async (path: string, name: string): Promise<RestorableStore | null> => {
    const file = new RestorableFile(path, signal, scratch, logsWrites);
    const store = namedStore(name, file, owners);
    try {
      await store.read();
      files.set(path, file);
      return store;
    } catch (error) {
      await store[Symbol.asyncDispose]();
      const fix =
        error instanceof TooManyRows ? "" : ": check that another process can open the file while the service runs";
      failures.set(path, `${name} is not restored, because Idemproof ${messageOf(error)}${fix}`);
      return null;
    }
  };
  return {
    store: { ...joinedStore(search, open), staysLocked },
    changeLogs: () => [...files].flatMap(([path, file]) => (hasWrites(path) ? () => file.openLog() : [])),
    /** Messages about the files that cannot be restored. Only files that have changed are reported. */
    unrestored: () => [...failures].flatMap(([path, text]) => (hasWrites(path) ? text : [])),
  };
}
