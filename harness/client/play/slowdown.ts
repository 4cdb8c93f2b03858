/** Measures how busy the machine is. The load average does not show that: in a container it is that of the host. */

/** Longer than the time for which a scheduler prefers a process that has slept. */
const WORK_MICROS = 20_000;

/** Works for a moment, and returns the time that passed for each unit of processor time. 1: a core was free. */
export function slowdown(): number {
  const began = performance.now();
  const before = process.cpuUsage();
  for (;;) {
    const { user, system } = process.cpuUsage(before);
    if (user + system >= WORK_MICROS) return ((performance.now() - began) * 1000) / (user + system);
  }
}
