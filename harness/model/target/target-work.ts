/** The schema of `work` in a target file: facts about background jobs and workers that Idemproof cannot measure. */
import { z } from "zod";

export const work = z.strictObject({
  comesBackMs: z
    .int()
    .min(0)
    .max(1_800_000)
    .optional()
    .describe(
      "How long a job may take to come back after its worker was killed or it has failed: the lease or the retry delay, plus the time between two checks for it. The run waits this long after its last fault. Without it, the run asks about work that is missing after a fault",
    ),
  redelivers: z
    .boolean()
    .optional()
    .describe(
      "For journeys: your SQL queue runs the job of a dead worker again, as pg-boss and Graphile Worker do. Idemproof then frees such a job itself, and does not test the queue's sweep",
    ),
  several: z
    .array(z.string().min(1))
    .optional()
    .describe(
      "The `start.beside` processes or compose services of which several may run. Idemproof starts two of each",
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
