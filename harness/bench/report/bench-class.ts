/**
 * The classes of requests that a bench measures: the same business operation without the key layer, and in each
 * state of a key. A run mixes them, so that a busy machine slows all of them down equally.
 */

/** `again` repeats the class that the others are compared with, and must show no difference to it (an A/A test). */
export const BENCH_CLASSES = ["baseline", "again", "first-use", "replay", "conflict", "mismatch"] as const;
export type BenchClass = (typeof BENCH_CLASSES)[number];
