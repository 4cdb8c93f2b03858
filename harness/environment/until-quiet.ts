/**
 * The wait for work that nothing announces: it ends after a silence. The statements and calls of a target pass through
 * this process, so the time in which this process was blocked is no silence.
 */
import { setTimeout as sleep } from "node:timers/promises";

const LOOK_EVERY_MS = 20;
/** A longer sleep was held up, and counts only this much. */
const SLEEP_MS_MAX = 100;

export interface QuietWait {
  /** The silence that ends the wait. It begins with the wait at the earliest. */
  quietMs(): number;
  /** When the work was last seen, by `performance.now()`. Each new value begins the silence again. */
  activeAt?(): number | Promise<number>;
  /** Default: no limit. */
  readonly withinMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** False: there was no such silence within the limit. Rejects when the signal is aborted. */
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
