/** Polls a condition, up to a time limit. */
import { setTimeout as sleep } from "node:timers/promises";

/** Resolves to false if the limit is reached first. */
export async function until(isTrue: () => boolean | Promise<boolean>, withinMs: number, everyMs = 3): Promise<boolean> {
  for (const end = performance.now() + withinMs; ; await sleep(everyMs)) {
    if (await isTrue()) return true;
    if (performance.now() >= end) return false;
  }
}
