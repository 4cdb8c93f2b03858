/** How much memory is left for further copies of the service. */
import { freemem } from "node:os";

/** A copy has two replicas, its workers, and a database. This leaves room for a large one. */
export const COPY_BYTES = 2 * 1024 ** 3;

export function freeBytes(): number {
  // A container may have less memory than its host.
  return Math.min(
    process.platform === "linux" ? freemem() : Infinity,
    process.constrainedMemory() ? process.availableMemory() : Infinity,
  );
}
