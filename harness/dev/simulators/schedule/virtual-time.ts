/**
 * Runs code on a simulated clock that jumps to the end of each sleep. The fake timers of the test runner cannot do
 * this, because they do not replace `node:timers/promises`.
 */

import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";

/**
 * Each `setTimeout` of the scheduler lasts this many times longer in a simulation. The scheduler sleeps only between
 * two checks of a condition, so longer sleeps save simulation steps.
 */
const POLL_TIMES = 40;

export class VirtualTime {
  nowMs = 0;
  readonly #sleepers: { readonly atMs: number; wake(): void }[] = [];

  sleep(ms: number): Promise<void> {
    return new Promise((wake) => this.#sleepers.push({ atMs: this.nowMs + ms, wake }));
  }

  /** Runs `work` in virtual time. Resolves to false if it has not ended by `limitMs`, and then abandons it. */
  async run(work: () => Promise<unknown>, limitMs: number): Promise<boolean> {
    const { setTimeout } = timers;
    const { now } = performance;
    Object.assign(timers, { setTimeout: (ms: number) => this.sleep(POLL_TIMES * ms) });
    performance.now = () => this.nowMs;
    syncBuiltinESMExports();
    try {
      const ended = work().then(() => true);
      while (!(await Promise.race([ended, timers.setImmediate(false)]))) {
        const next = this.#sleepers.sort((one, other) => one.atMs - other.atMs).shift();
        if (next === undefined || next.atMs > limitMs) return false;
        this.nowMs = next.atMs;
        next.wake();
      }
      return true;
    } finally {
      Object.assign(timers, { setTimeout });
      performance.now = now;
      syncBuiltinESMExports();
    }
  }
}
