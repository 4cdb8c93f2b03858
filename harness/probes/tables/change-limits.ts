/** The changes of a database stay in memory until the run ends. A log checks these limits before it reads more. */
import { getHeapStatistics } from "node:v8";

/** A default run of the reference service makes a tenth of this. */
export const CHANGES_MAX = 500_000;
/** A text can take two bytes for each character, and is held twice while it is decoded. */
export const CHANGED_BYTES_MAX = Math.floor(getHeapStatistics().heap_size_limit / 8);

/** Throws if so many changed rows, with so many bytes of values, are beyond a limit. */
export function checkChanges(rows: number, bytes: number): void {
  if (rows > CHANGES_MAX) {
    throw new Error(`found more than ${CHANGES_MAX} changed rows. Run fewer scenarios at once, with --only or --shard`);
  }
  if (bytes > CHANGED_BYTES_MAX) {
    const found = `found more than ${Math.floor(CHANGED_BYTES_MAX / 2 ** 20)} MiB of changed rows, an eighth of the heap`;
    throw new Error(`${found}. Raise the heap with NODE_OPTIONS=--max-old-space-size=<MiB>`);
  }
}

/** Roughly. A value that is neither text nor bytes counts as nothing. */
export function bytesIn(row: Readonly<Record<string, unknown>> | null): number {
  let bytes = 0;
  for (const column in row) {
    const value = row[column];
    if (typeof value === "string" || value instanceof Uint8Array) bytes += value.length;
  }
  return bytes;
}
