/** Recognises the file of an embedded database by its name or its first bytes. */
import { readSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { withOpenFile } from "../machine/files.ts";

const NAME = /(^|[./])(db|db3|sqlite3?|duckdb|mdb|ldb|rdb|bolt)(\.json)?$/i;
/** Matches the file headers of SQLite, DuckDB, H2, and bbolt. */
const HEADER = /^SQLite format 3\0|^[\s\S]{8}DUCK|^H:2,|^[\s\S]{16}\xed\xda\f\xed/;
const HEADER_BYTES = 20;

/** Maps a journal or a write-ahead log to its database file, because it holds changes to that database. */
export function mainFileOf(path: string): string {
  return path.replace(/(-wal|-shm|-journal|(?<=\.duckdb)\.wal)$/, "");
}

export function hasDatabaseName(path: string): boolean {
  return NAME.test(path);
}

/** Whether a file is an embedded database. `path` must be a regular file. */
export function isDatabaseFile(path: string): boolean {
  return hasDatabaseName(path) || HEADER.test(headerOf(path));
}

/** The first bytes of a file, or an empty string if it cannot be read. */
function headerOf(path: string): string {
  const bytes = Buffer.alloc(HEADER_BYTES);
  const length = orElse(() => withOpenFile(path, (file) => readSync(file, bytes)), 0);
  return bytes.toString("latin1", 0, length);
}
