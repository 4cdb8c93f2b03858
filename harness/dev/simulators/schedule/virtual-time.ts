/** Runs work on a clock that jumps from one sleep to the next. Fake timers do not reach `node:timers/promises`. */

import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";

/** The scheduler sleeps only to poll. Rarer polls keep a simulation short. */
const POLL_TIMES = 40;

export class VirtualTime {
  nowMs = 0;
  readonly #sleepers: { readonly atMs: number; wake(): void }[] = [];

  sleep(ms: number): Promise<void> {
    return new Promise((wake) => this.#sleepers.push({ atMs: this.nowMs + ms, wake }));
  }

  /** Resolves to false if the work has not ended by `limitMs`. It then sleeps for ever. */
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
