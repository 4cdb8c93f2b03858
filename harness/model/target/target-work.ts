/** The schema of `work` in a target file: facts about background jobs and workers that Idemproof cannot measure. */
import { z } from "zod";

export const work = z.strictObject({
  comesBackMs: z
    .int()
    .min(0)
    .max(1_800_000)
    .optional()
    .describe(
      "The longest time until your queue retries a failed or abandoned job: its lease or retry delay, plus its polling interval. The run waits this long after its last fault. If unset, the run asks about a job's missing work",
    ),
  redelivers: z
    .boolean()
    .optional()
    .describe(
      "For journeys. `true`: your SQL queue retries a dead worker's job, as pg-boss and Graphile Worker do. Idemproof then unlocks such jobs itself, without testing that your queue does",
    ),
  several: z
    .array(z.string().min(1))
    .optional()
    .describe(
      "The workers that may run as several processes, by their names in `start.beside` or the compose file. Idemproof starts two of each",
    ),
});

interface Described {
  readonly work?: object | undefined;
  readonly operations: Readonly<
    Record<string, { readonly success: readonly number[]; readonly pending?: object | undefined }>
  >;
}

const ACCEPTED = 202;

/** Whether the target file declares background work for `endpoint`, or for any operation if `endpoint` is omitted. */
export function speaksOfWork({ work, operations }: Described, endpoint?: string): boolean {
  const chosen = Object.entries(operations).filter(([name]) => name === (endpoint ?? name));
  return work !== undefined || chosen.some(([, one]) => one.pending !== undefined || one.success.includes(ACCEPTED));
}
