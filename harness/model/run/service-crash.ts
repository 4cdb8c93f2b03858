/** An exit of a replica or a worker that Idemproof did not cause. It is a warning, and changes no verdict. */
import { z } from "zod";

const crashSchema = z.strictObject({
  exit: z
    .string()
    .optional()
    .describe("Such as `exit code 1`. Left out, like the error and the log, if it was not recorded"),
  error: z.string().optional().describe("The last error that the process logged"),
  log: z.string().optional().describe("The log of the process, relative to the report folder"),
  line: z.int().optional().describe("The line of `error` in that log"),
});

/** `request` is the operation, or the request of a journey, that ran last. */
export type ServiceCrash = z.output<typeof crashSchema> & { readonly request?: string | undefined };

/** One entry for all crashes with the same error. It has the log of the first crash. */
export const reportedCrash = crashSchema.extend({
  count: z.int(),
  routes: z.array(z.string()).describe("The routes that were being tested"),
});

export type ReportedCrash = z.output<typeof reportedCrash>;
