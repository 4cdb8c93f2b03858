/** Measures whether this machine has room for one more copy of the service. */
import { cpus } from "node:os";
import { performance } from "node:perf_hooks";
import { COPY_BYTES, freeBytes } from "../../../service/machine/free-memory.ts";

/** All copies share the one thread of this process. Above this share of it, they would wait for each other. */
const THREAD_BUSY_MAX = 0.6;

export class SpareCapacity {
  #last = sample();

  /** The average number of idle cores since the last call. 0 if memory is short, or our own thread is busy. */
  idleCores(): number {
    const [before, now] = [this.#last, sample()];
    this.#last = now;
    const { utilization } = performance.eventLoopUtilization(now.loop, before.loop);
    if (utilization > THREAD_BUSY_MAX || freeBytes() < COPY_BYTES) return 0;
    return (now.idleMs - before.idleMs) / Math.max(1, now.at - before.at);
  }
}

function sample() {
  const idleMs = cpus().reduce((sum, { times }) => sum + times.idle, 0);
  return { at: performance.now(), idleMs, loop: performance.eventLoopUtilization() };
}
