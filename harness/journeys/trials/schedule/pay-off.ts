/** Decides whether one more environment saves more time than it costs. */

/** The idle cores that a second environment needs, and that each further one needs. */
const IDLE_CORES_MIN = { second: 0.4, further: 0.7 };

export interface Prospect {
  /** The environments that run or are starting. */
  readonly environments: number;
  readonly cores: number;
  readonly idleCores: number;
  /** The time until the trials are done, or until `--budget` ends them. */
  readonly leftMs: number;
  /** The time until a new environment plays its first trial. */
  readonly startMs: number;
  /** The CPU time of that start, which the running trials lack. */
  readonly startCpuMs: number;
}

export function paysOff({ environments, cores, idleCores, leftMs, startMs, startCpuMs }: Prospect): boolean {
  if (idleCores < IDLE_CORES_MIN[environments === 1 ? "second" : "further"]) return false;
  // A copy works as fast as the others only if it finds as many idle cores as each of them uses.
  const pace = Math.min(1, (idleCores * environments) / Math.max(0, cores - idleCores));
  const savedMs = ((leftMs - startMs) * pace) / (environments + pace);
  return savedMs > Math.max(startMs, startCpuMs);
}
