/** Measures how busy the machine is. The load average is not usable, because a container reports the host's value. */

/** Longer than the time for which a scheduler prefers a process that has slept. */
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
