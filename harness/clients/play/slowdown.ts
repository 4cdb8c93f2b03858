/** Measures how busy the machine is. The load average is not usable, because a container reports the host's value. */

/**
 * The CPU time to use for the measurement. It must outlast the priority boost that a scheduler gives a process after
 * sleeping.
 */
const WORK_MICROS = 20_000;

/** Uses the CPU briefly, and returns elapsed time divided by CPU time. A result of 1 means that a core was free. */
export function slowdown(): number {
  const began = performance.now();
  const before = process.cpuUsage();
  for (;;) {
    const { user, system } = process.cpuUsage(before);
    if (user + system >= WORK_MICROS) return ((performance.now() - began) * 1000) / (user + system);
  }
}
