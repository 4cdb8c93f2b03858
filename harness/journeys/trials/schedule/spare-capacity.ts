/** Measures whether this machine has room for one more copy of the service. */
import { cpus, freemem } from "node:os";
import { performance } from "node:perf_hooks";

/** A copy has two replicas, its workers, and a database. This leaves room for a large one. */
const FREE_BYTES_MIN = 2 * 1024 ** 3;
/** All copies share the one thread of this process. Above this share of it, they would wait for each other. */
const THREAD_BUSY_MAX = 0.6;

export class SpareCapacity {
  #last = sample();

  /** The average number of idle cores since the last call. 0 if memory is short, or our own thread is busy. */
  idleCores(): number {
    const [before, now] = [this.#last, sample()];
    this.#last = now;
    const { utilization } = performance.eventLoopUtilization(now.loop, before.loop);
    // A container may have less memory than its host.
    const freeBytes = Math.min(
      process.platform === "linux" ? freemem() : Infinity,
      process.constrainedMemory() ? process.availableMemory() : Infinity,
    );
    if (utilization > THREAD_BUSY_MAX || freeBytes < FREE_BYTES_MIN) return 0;
    return (now.idleMs - before.idleMs) / Math.max(1, now.at - before.at);
  }
}

function sample() {
  const idleMs = cpus().reduce((sum, { times }) => sum + times.idle, 0);
  return { at: performance.now(), idleMs, loop: performance.eventLoopUtilization() };
}
