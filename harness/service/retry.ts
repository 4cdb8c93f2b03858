/** Repeats work that fails, up to a limit. */
import { setTimeout as sleep } from "node:timers/promises";

interface Retries {
  readonly pauseMs: number;
  readonly triesMax?: number;
  readonly withinMs?: number;
  /** Whether another try may succeed after this error. Default: after every error. */
  readonly isTemporary?: (error: unknown) => boolean;
  readonly signal?: AbortSignal;
}

/** Throws the last error when a limit is reached. */
export async function retry<Value>(work: () => Promise<Value>, retries: Retries): Promise<Value> {
  const { pauseMs, triesMax = Infinity, withinMs = Infinity, isTemporary = () => true, signal } = retries;
  const end = performance.now() + withinMs;
  for (let tries = 1; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (tries === triesMax || performance.now() > end || !isTemporary(error)) throw error;
      await sleep(pauseMs, undefined, { signal });
    }
  }
}
