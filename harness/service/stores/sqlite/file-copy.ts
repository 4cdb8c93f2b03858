/**
 * Copies a SQLite file, so that it can be read without a lock. Without WAL a reader blocks all writers, and some
 * services never recover from that.
 */
import { randomBytes } from "node:crypto";
import { constants, copyFileSync, existsSync, readSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withOpenFile } from "../../machine/files.ts";

/** A larger file is not copied. */
const COPY_BYTES_MAX = 2 ** 28;
const COPY_PAUSE_MS = 2;
/** The length of the file header, up to and including its commit counter. */
const HEADER_BYTES = 28;
/**
 * The length of a rollback journal's magic number. These bytes are zero until the transaction writes to the database
 * file.
 */
const MAGIC_BYTES = 8;

/**
 * Returns a path for a temporary copy. The caller must remove the copy, because the process that reads it may be
 * killed.
 */
export function newCopyPath(): string {
  return join(tmpdir(), `idemproof-copy-${randomBytes(8).toString("hex")}`);
}

/** Copies the file, and resolves to whether that succeeded while no transaction wrote to it. Tries at least once. */
export async function copied(path: string, copy: string, timeoutMs: number): Promise<boolean> {
  const until = performance.now() + timeoutMs;
  const isBeingWritten = (): boolean =>
    existsSync(`${path}-wal`) || headOf(`${path}-journal`, MAGIC_BYTES).some(Boolean);
  const version = (): string => `${statSync(path, { bigint: true }).mtimeNs} ${headOf(path).toString("hex")}`;
  while (!existsSync(`${path}-wal`) && statSync(path).size <= COPY_BYTES_MAX) {
    const before = version();
    if (!isBeingWritten()) {
      rmSync(copy, { force: true });
      copyFileSync(path, copy, constants.COPYFILE_FICLONE);
      if (!isBeingWritten() && version() === before) return true;
    }
    if (performance.now() >= until) break;
    await sleep(COPY_PAUSE_MS);
  }
  return false;
}

/** Returns the first bytes of a file, or zeros if it is missing. */
export function headOf(path: string, bytes = HEADER_BYTES): Buffer {
  const head = Buffer.alloc(bytes);
  try {
    withOpenFile(path, (file) => readSync(file, head));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return head;
}
