/** A child process that runs statements on a SQLite file until its parent exits. */
import { rmSync } from "node:fs";
import type Libsql from "libsql";
import { messageOf } from "../../../core/fail.ts";
import { sqlText } from "../written-row.ts";
import { type FileUse, useFile } from "./file-use.ts";

const BUSY_MS = 10_000;

export type FileOptions = Partial<Pick<FileUse, "timeoutMs" | "scratch">>;

export interface FileJob extends FileOptions {
  readonly path: string;
  /** The path for a temporary copy. */
  readonly copy: string;
  /** The statements run in one transaction, with the file attached as the schema `watched`. */
  readonly statements: readonly string[];
  readonly isWrite: boolean;
}

/**
 * A result row as strings, with blobs decoded as UTF-8. Queries cast text to blobs, because the driver crashes on
 * invalid UTF-8 text.
 */
export type TextRow = readonly (string | null)[];
export type FileResult = { readonly rows: readonly (readonly TextRow[])[] } | { readonly error: string };

let database: Libsql.Database | undefined;

process.on("message", (job) => {
  void run(job as FileJob)
    .catch((error: unknown) => ({ error: messageOf(error) }))
    .then((result) => process.send?.(result));
});

async function run(job: FileJob): Promise<FileResult> {
  // Import the driver here, so that the parent gets the error message if this platform has no binary for it.
  const { default: Database } = await import("libsql");
  const own = database ?? new Database(":memory:");
  database = own;
  return useFile({ timeoutMs: BUSY_MS, ...job, Database }, (url, busyMs) => runAt(own, url, busyMs, job));
}

/**
 * Attaches the file, because `detach` closes it at once. The driver closes a file only after its statements are
 * garbage-collected.
 */
function runAt(own: Libsql.Database, url: string, busyMs: number, { copy, statements, isWrite }: FileJob): FileResult {
  own.exec(`pragma busy_timeout = ${busyMs}; pragma writable_schema = ${isWrite}; pragma foreign_keys = off`);
  own.exec(`attach ${sqlText(url)} as watched`);
  rmSync(copy, { force: true });
  try {
    if (isWrite) {
      // Without statements, only a writer of the service shall block this job, and no reader.
      const begin = statements.length === 0 ? "begin immediate" : "begin exclusive";
      own.exec(["pragma watched.synchronous = off", begin, ...statements, "commit"].join(";\n"));
      return { rows: [] };
    }
    // Take the read lock first, because a prepared statement that fails while running would stay open.
    own.exec("begin; select count(*) from watched.sqlite_schema");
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
