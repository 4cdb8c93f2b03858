/** Decides which folders of an environment are watched. */
import { dirname, join, sep } from "node:path";
import { FILE_TABLE } from "../../../model/run/writes.ts";
import { realOf } from "../../machine/files.ts";
import type { ServiceFolder } from "../../running-target.ts";
import type { ChangeLog } from "../changes/change-log.ts";
import { FileLog } from "./change-log.ts";

interface Search {
  /** The service's working folder. Undefined if the service is not a process that this environment started. */
  readonly folder: ServiceFolder | undefined;
  readonly scratch: string | undefined;
  /**
   * True if the service uses MongoDB. `${scratch}/mongodb` is then skipped, because the server that `init` proposes
   * stores its files there.
   */
  readonly hasMongo?: boolean;
  /** The patterns from `tables.ignore` in the target file. */
  readonly ignored: readonly string[];
  /** If true, files are watched even if the service has not written any yet. */
  readonly isWanted: boolean;
  /** The log is for a load, which has one environment. */
  readonly isEndless: boolean;
}

/** Returns null if there is nothing to watch. */
export async function openFileLog({
  folder,
  scratch,
  hasMongo,
  ignored,
  isWanted,
  isEndless,
}: Search): Promise<ChangeLog | null> {
  if (folder === undefined || ignored.includes(`${FILE_TABLE}*`)) return null;
  const [root, logs] = [folder.copy?.original ?? realOf(folder.path), realOf(folder.logs)];
  const own = scratch === undefined ? [] : [realOf(scratch)];
  const reports = `${root}${sep}`.startsWith(`${dirname(logs)}${sep}`) ? logs : dirname(logs);
  // Skip the reports, and any file to which the user has redirected Idemproof's output.
  const skipped = [reports, realOf("/dev/stdout"), realOf("/dev/stderr")];
  if (hasMongo) skipped.push(...own.map((path) => join(path, "mongodb")));
  const log = new FileLog(
    [
      ...own.map((path) => ({ root: path, isShared: false, skipped, ignored })),
      {
        root: realOf(folder.path),
        isShared: !isEndless && folder.copy === undefined,
        skipped: [...skipped, ...own],
        ignored,
      },
      ...(folder.copy?.writesOriginal ? [{ root, isShared: !isEndless, skipped: [...skipped, ...own], ignored }] : []),
    ],
    isEndless,
  );
  if (isWanted || log.lost.length > 0 || log.wasWrittenSince(folder.readyMs)) return log;
  await log[Symbol.asyncDispose]();
  return null;
}
