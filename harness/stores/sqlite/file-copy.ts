/** Without WAL a reader locks out all writers, and some services never recover from that. So a copy is read. */
import { randomBytes } from "node:crypto";
import { closeSync, constants, copyFileSync, existsSync, openSync, readSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";

/** After this time without a pause between two writes, or for a larger file, it takes the lock. */
const COPY_MS = 3_000;
const COPY_BYTES_MAX = 2 ** 28;
const COPY_PAUSE_MS = 2;
/** The header of a file, up to its count of commits. */
const HEADER_BYTES = 28;

/** Where a copy may be for a moment. The process that chooses it removes it, because the reader may be killed. */
export function newCopyPath(): string {
  return join(tmpdir(), `idemproof-copy-${randomBytes(8).toString("hex")}`);
}

/** It blocks the thread. Remove `copy` as soon as the URL is open. */
export async function urlToRead(path: string, copy: string): Promise<string> {
  return (await copied(path, copy)) ? `${pathToFileURL(copy).href}?immutable=1` : `${pathToFileURL(path).href}?mode=ro`;
}

export function urlToWrite(path: string): string {
  return `${pathToFileURL(path).href}?mode=rw`;
}

/** Resolves to whether it has made a copy during which no transaction wrote to the file. */
async function copied(path: string, copy: string): Promise<boolean> {
  const until = performance.now() + COPY_MS;
  const isBeingWritten = (): boolean => existsSync(`${path}-wal`) || headOf(`${path}-journal`).some(Boolean);
  const version = (): string => `${statSync(path, { bigint: true }).mtimeNs} ${headOf(path).toString("hex")}`;
  while (performance.now() < until && !existsSync(`${path}-wal`) && statSync(path).size <= COPY_BYTES_MAX) {
    const before = version();
    if (!isBeingWritten()) {
      rmSync(copy, { force: true });
      copyFileSync(path, copy, constants.COPYFILE_FICLONE);
      if (!isBeingWritten() && version() === before) return true;
    }
    await sleep(COPY_PAUSE_MS);
  }
  return false;
}

/** Zeros for a file that is missing. A journal also begins with zeros until its transaction writes to the file. */
function headOf(path: string): Buffer {
  const head = Buffer.alloc(HEADER_BYTES);
  try {
    const file = openSync(path, "r");
    readSync(file, head);
    closeSync(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return head;
}
