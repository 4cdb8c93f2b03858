/**
 * The classes of requests that a bench measures. All are the same operation: without an idempotency key, or with a key
 * that is new, used, or in flight. They are sent mixed, so that a busy machine slows them equally.
 */

/** `again` repeats the class that the others are compared with, and must show no difference to it (an A/A test). */
export const BENCH_CLASSES = ["baseline", "again", "first-use", "replay", "conflict", "mismatch"] as const;
export type BenchClass = (typeof BENCH_CLASSES)[number];

/** The classes that answer what a key costs. */
export const MAIN_CLASSES: readonly BenchClass[] = ["baseline", "first-use", "replay"];
