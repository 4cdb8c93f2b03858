/**
 * Runs statements on a SQLite file for its parent, until that ends. Without WAL a reader locks out all writers, so it
 * reads a copy.
 */
import { closeSync, constants, copyFileSync, existsSync, openSync, readSync, rmSync, statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type Libsql from "libsql";
import { messageOf } from "../../core/fail.ts";

/** After this time without a pause between two writes, or for a larger file, it takes the lock. */
const COPY_MS = 3_000;
const COPY_BYTES_MAX = 2 ** 28;
const COPY_PAUSE_MS = 2;
const BUSY_MS = 10_000;
/** The header of a file, up to its count of commits. */
const HEADER_BYTES = 28;

export interface FileJob {
  readonly path: string;
  /** Where a copy may be for a moment. */
  readonly copy: string;
  /** They run in one transaction, with the file as the schema `watched`. */
  readonly statements: readonly string[];
  readonly isWrite: boolean;
}

/** A blob is read as UTF-8. The driver crashes on a text that is not valid, so queries cast such texts to blobs. */
export type TextRow = readonly (string | null)[];
export type FileResult = { readonly rows: readonly (readonly TextRow[])[] } | { readonly error: string };

let database: Libsql.Database | undefined;

process.on("message", (job) => {
  void run(job as FileJob)
    .catch((error: unknown) => ({ error: messageOf(error) }))
    .then((result) => process.send?.(result));
});

async function run({ path, copy, statements, isWrite }: FileJob): Promise<FileResult> {
  // Here, so that a platform without the driver's binary gets its message.
  const { default: Database } = await import("libsql");
  // The driver closes a file only when its statements are collected. `detach` closes it at once.
  const own = database ?? new Database(":memory:");
  database = own;
  own.exec(`pragma busy_timeout = ${BUSY_MS}; pragma writable_schema = ${isWrite}`);
  try {
    const isCopy = !isWrite && (await copied(path, copy));
    const options = isCopy ? "immutable=1" : `mode=${isWrite ? "rw" : "ro"}`;
    own.prepare("attach ? as watched").run([`${pathToFileURL(isCopy ? copy : path).href}?${options}`]);
  } finally {
    rmSync(copy, { force: true });
  }
  try {
    if (isWrite) {
      own.exec(["pragma watched.synchronous = off", "begin immediate", ...statements, "commit"].join(";\n"));
      return { rows: [] };
    }
    own.exec("begin");
    return { rows: statements.map((sql) => (own.prepare(sql).raw().all() as unknown[][]).map(textsOf)) };
  } finally {
    own.exec(`${own.inTransaction ? "rollback;" : ""} detach watched`);
  }
}

function textsOf(row: readonly unknown[]): TextRow {
  return row.map((value) =>
    value === null ? null : String(value instanceof ArrayBuffer ? Buffer.from(value) : value),
  );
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
