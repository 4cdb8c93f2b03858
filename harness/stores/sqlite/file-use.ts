/**
 * Uses a SQLite file so that its service never meets a lock of ours, because some services never recover from that. It
 * reads a copy if it can, and holds a lock only while the replicas are paused.
 */
import { existsSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../core/fail.ts";
import { pauseUsersOf } from "../../environment/process/pause-socket.ts";
import { sqlText } from "../written-row.ts";
import { copied } from "./file-copy.ts";

/** After this time without a gap between two writes, the replicas are paused for the copy. */
const COPY_MS = 1_000;
/** The time that a replica gets to free its lock. */
const RETRY_MS = 10;

export interface FileUse {
  /** The driver, which only a process of its own may load. */
  readonly Database: new (
    path: string,
  ) => { exec(sql: string): unknown; close(): unknown };
  readonly path: string;
  /** Where a copy may be for a moment. */
  readonly copy: string;
  readonly isWrite: boolean;
  /** How long to wait for a lock of the service. */
  readonly timeoutMs: number;
  /** The scratch folder of the replicas, for a file that may lie outside of it. */
  readonly scratch?: string | undefined;
}

/** It blocks the thread. `work` may run again, and must hold no lock when it returns or throws. */
export async function useFile<T>(use: FileUse, work: (url: string, busyMs: number) => T): Promise<T> {
  const { path, copy, isWrite, timeoutMs } = use;
  const url = `${pathToFileURL(path).href}?mode=${isWrite ? "rw" : "ro"}`;
  const inScratch = use.scratch === undefined ? path : join(use.scratch, basename(path));
  const until = performance.now() + timeoutMs;
  try {
    for (let isCopied = !isWrite && (await copied(path, copy, COPY_MS)); !isCopied; await sleep(RETRY_MS)) {
      // With WAL, a reader locks out no writer.
      using pause = isWrite || !existsSync(`${path}-wal`) ? await pauseUsersOf(inScratch) : null;
      if (pause === null) return work(url, timeoutMs);
      try {
        checkUnlocked(use, url);
        isCopied = !isWrite && (await copied(path, copy, 0));
        if (!isCopied) return work(url, 0);
      } catch (error) {
        // A paused replica may hold the lock itself.
        if (!messageOf(error).includes("database is locked") || performance.now() > until) throw error;
      }
    }
    return work(`${pathToFileURL(copy).href}?immutable=1`, 0);
  } finally {
    rmSync(copy, { force: true });
  }
}

/** Without a journal file, only its lock shows that a replica was paused in the middle of a commit. */
function checkUnlocked({ Database }: FileUse, url: string): void {
  const database = new Database(":memory:");
  try {
    database.exec(`pragma busy_timeout = 0; attach ${sqlText(url)} as file; detach file`);
  } finally {
    database.close();
  }
}
