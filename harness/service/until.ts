/** Polls a condition, up to a time limit. */
import { setTimeout as sleep } from "node:timers/promises";

const EVERY_MS = 3;

/** Resolves to false if the limit is reached first. A function gives the time until the next look, or 0 for the usual one. */
export async function until(
  isTrue: () => boolean | Promise<boolean>,
  withinMs: number,
  everyMs: number | (() => number) = EVERY_MS,
): Promise<boolean> {
  for (
    const end = performance.now() + withinMs;
    ;
    await sleep(typeof everyMs === "number" ? everyMs : everyMs() || EVERY_MS)
  ) {
    if (await isTrue()) return true;
    if (performance.now() >= end) return false;
  }
}
