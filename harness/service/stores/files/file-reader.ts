/** The interface and helpers shared by the two file readers, `LineFile` and `WholeFile`. */
import { readSync } from "node:fs";
import { withOpenFile } from "../../machine/files.ts";
import { unlessOutOfReach } from "./folder-watch.ts";
import type { EntryChange } from "./known-entries.ts";

export interface OpenFile {
  readonly descriptor: number;
  readonly size: number;
}

export interface FileReader {
  /** The changes since the last call, or the reason why files of this pattern can no longer be tracked. */
  read(file: OpenFile): readonly EntryChange[] | string;
  /** Call this method when the file has been removed. */
  remove(): readonly EntryChange[];
}

/** The most bytes to read from a file at once. */
export const READ_BYTES_MAX = 8 * 2 ** 20;
const SQLITE = "SQLite format 3\0";

/** Returns undefined if the file is missing or unreadable. */
export function readIfThere<Value>(path: string, read: (descriptor: number) => Value): Value | undefined {
  return unlessOutOfReach(() => withOpenFile(path, read));
}

export function bytesOf({ descriptor, size }: OpenFile, from = 0, most = READ_BYTES_MAX): Buffer {
  const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(size - from, most)));
  return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, from));
}

export function isBinary(bytes: Buffer): boolean {
  return bytes.subarray(0, 8_000).includes(0);
}

export function isSqlite(file: OpenFile): boolean {
  return bytesOf(file, 0, SQLITE.length).toString("latin1") === SQLITE;
}
