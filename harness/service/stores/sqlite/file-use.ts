/**
 * Accesses a SQLite file without ever blocking the service with a lock, because some services never recover from that.
 * It reads a copy if possible, and holds a lock only while the replicas are paused.
 */
import { existsSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../../core/fail.ts";
import { pauseUsersOf } from "../../process/pause-socket.ts";
import { sqlText } from "../written-row.ts";
import { copied } from "./file-copy.ts";

/** How long to try copying the file between two writes. After that, the replicas are paused for the copy. */
const COPY_MS = 1_000;
/** The delay before the next try, in which a replica can release its lock. */
const RETRY_MS = 10;

export interface FileUse {
  /** The driver. Only a separate process may load it. */
  readonly Database: new (
    path: string,
  ) => { exec(sql: string): unknown; close(): unknown };
  readonly path: string;
  /** The path for a temporary copy. */
  readonly copy: string;
  readonly isWrite: boolean;
  /** How long to wait for a lock of the service. */
  readonly timeoutMs: number;
  /** The replicas' scratch folder, through which they are paused. Needed if the file is outside that folder. */
  readonly scratch?: string | undefined;
}

/** Blocks the thread. `work` may be retried, and must hold no lock when it returns or throws. */
export async function useFile<T>(use: FileUse, work: (url: string, busyMs: number) => T): Promise<T> {
  const { path, copy, isWrite, timeoutMs } = use;
  const url = `${pathToFileURL(path).href}?mode=${isWrite ? "rw" : "ro"}`;
  const inScratch = use.scratch === undefined ? path : join(use.scratch, basename(path));
  const until = performance.now() + timeoutMs;
  try {
    for (let isCopied = !isWrite && (await copied(path, copy, COPY_MS)); !isCopied; await sleep(RETRY_MS)) {
      // A read with WAL needs no pause, because it blocks no writer.
      using pause = isWrite || !existsSync(`${path}-wal`) ? await pauseUsersOf(inScratch) : null;
      if (pause === null) return work(url, timeoutMs);
      try {
        checkUnlocked(use, url);
        isCopied = !isWrite && (await copied(path, copy, 0));
        if (!isCopied) return work(url, 0);
      } catch (error) {
        // Retry if the file is locked, because a paused replica may hold the lock.
        if (!messageOf(error).includes("database is locked") || performance.now() > until) throw error;
      }
    }
    return work(`${pathToFileURL(copy).href}?immutable=1`, 0);
  } finally {
    rmSync(copy, { force: true });
  }
}

/**
 * Throws if the file is locked. Without a journal file, only the lock shows that a replica was paused during a commit.
 */
function checkUnlocked({ Database }: FileUse, url: string): void {
  const database = new Database(":memory:");
  try {
    database.exec(`pragma busy_timeout = 0; attach ${sqlText(url)} as file; detach file`);
  } finally {
    database.close();
  }
}
