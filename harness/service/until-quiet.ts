/**
 * Waits until background work has been quiet for a while. Time in which this process was blocked does not count as
 * quiet, because the target's statements and calls pass through it.
 */
import { setTimeout as sleep } from "node:timers/promises";

const LOOK_EVERY_MS = 20;
/** A sleep that took longer was blocked, and counts only this much. */
const SLEEP_MS_MAX = 100;

export interface QuietWait {
  /** The quiet time that ends the wait. It counts from the start of the wait at the earliest. */
  quietMs(): number;
  /** Returns the `performance.now()` time of the last activity. Each new value resets the quiet time. */
  activeAt?(): number | Promise<number>;
  /** The timeout for the whole wait. Default: none. */
  readonly withinMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves to false if the work did not become quiet within the limit. Rejects when the signal is aborted. */
export async function untilQuiet({ quietMs, activeAt, withinMs = Infinity, signal }: QuietWait): Promise<boolean> {
  const end = performance.now() + withinMs;
  let lastAt = await activeAt?.();
  for (let silentMs = 0; silentMs < quietMs(); ) {
    const from = performance.now();
    if (from >= end) return false;
    await sleep(LOOK_EVERY_MS, undefined, { signal });
    const at = await activeAt?.();
    silentMs = at === lastAt ? silentMs + Math.min(performance.now() - from, SLEEP_MS_MAX) : 0;
    lastAt = at;
  }
  return true;
}
