/** A short wait that ends by evidence, and has a limit. */
import { setTimeout as sleep } from "node:timers/promises";

/** False: the limit came first. */
export async function until(isTrue: () => boolean | Promise<boolean>, withinMs: number, everyMs = 3): Promise<boolean> {
  for (const end = performance.now() + withinMs; ; await sleep(everyMs)) {
    if (await isTrue()) return true;
    if (performance.now() >= end) return false;
  }
}
