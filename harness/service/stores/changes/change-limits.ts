/**
 * Memory limits for database changes, which are kept until the run ends. A change log checks them before it reads more.
 */
import { getHeapStatistics } from "node:v8";

const HEAP_BYTES = getHeapStatistics().heap_size_limit;
/** The most changed rows to keep. A default run of the reference service changes a tenth as many. */
const ROWS_MAX = 500_000;
/**
 * The heap budget per changed row. Even a small row needs more than 1 KiB while it is judged, and several environments
 * share the heap.
 */
const HEAP_BYTES_PER_ROW = 4_096;

export const CHANGES_MAX = Math.min(ROWS_MAX, Math.floor(HEAP_BYTES / HEAP_BYTES_PER_ROW));
/**
 * The limit for the total size of changed values. It is a small part of the heap, because a string can take two bytes
 * per character and exists twice during decoding.
 */
export const CHANGED_BYTES_MAX = Math.floor(HEAP_BYTES / 8);

/** Throws if the number of changed rows or the size of their values exceeds a limit. */
export function checkChanges(rows: number, bytes: number): void {
  if (rows > ROWS_MAX) {
    throw new Error(`found more than ${ROWS_MAX} changed rows. Run fewer scenarios at once, with --only or --shard`);
  }
  if (rows <= CHANGES_MAX && bytes <= CHANGED_BYTES_MAX) return;
  const limit = rows > CHANGES_MAX ? CHANGES_MAX : `${Math.floor(CHANGED_BYTES_MAX / 2 ** 20)} MiB of`;
  throw new Error(`found more than ${limit} changed rows. Raise the heap with NODE_OPTIONS=--max-old-space-size=<MiB>`);
}

/** Estimates the size of a row. Only strings and bytes are counted. */
export function bytesIn(row: Readonly<Record<string, unknown>> | null): number {
  let bytes = 0;
  for (const column in row) {
    const value = row[column];
    if (typeof value === "string" || value instanceof Uint8Array) bytes += value.length;
  }
  return bytes;
}
