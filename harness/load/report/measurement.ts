/** What the reports of a load and of a bench both say about a measurement. */
import { z } from "zod";

/** How the time between two requests is chosen. */
export const PACES = ["exponential", "constant"] as const;

export type Pace = (typeof PACES)[number];

export const QUANTILES = ["p50", "p90", "p99", "p99.9"] as const;

export type Quantile = (typeof QUANTILES)[number];

export const machineSchema = z.strictObject({
  processors: z.int(),
  model: z.string(),
  memoryBytes: z.number(),
  system: z.string(),
  node: z.string(),
});
export type Machine = z.infer<typeof machineSchema>;

/**
 * The CPU share from which the machine counts as busy. A service that a bench did not start counts as another
 * process, but stays below this at a fifth of its capacity.
 */
export const BUSY_SHARE = 1 / 3;
