/** How much load a run puts on its target, and the measurement behind that choice. Reports store both. */
import { z } from "zod";
import { SIZE_NAMES } from "../target/size.ts";

export const loadLimitsSchema = z.strictObject({
  /** Limit for the requests that a scenario sends at once. Default: each scenario has its usual sizes. */
  inFlightMax: z.int().optional(),
  /** Scenarios use this share of their usual keys and repetitions. Default: 1. */
  share: z.number().optional(),
  /** Up to this many simultaneous operations get their responses in time. Default: as many as a scenario has. */
  crowdMax: z.int().optional(),
});

export type LoadLimits = Readonly<z.output<typeof loadLimitsSchema>>;

export const speedSchema = z.strictObject({
  /** The response time of a single request. */
  latencyMs: z.number(),
  /** What each further request to one replica adds to it. A handler that only waits adds almost nothing. */
  costMs: z.number(),
  /** The time for the `setup` of one operation. */
  setupMs: z.number(),
  /** Other processes made work on this machine take this many times as long. */
  slowdown: z.number(),
  /** The CPU time of a request, or its share of a `setup` if that is more. Left out if it is not known. */
  cpuMs: z.number().optional(),
});

export type Speed = Readonly<z.output<typeof speedSchema>>;

/** The size of a run, and why it has it. */
export const sizingSchema = z.strictObject({
  name: z.enum(SIZE_NAMES),
  /** The figure that the rule uses: the work of a request on an idle machine. */
  workMs: z.number(),
  by: z.enum(["measurement", "earlier-run", "target-file"]),
  /** Another machine may measure another size. */
  isNearLimit: z.boolean(),
});

export type Sizing = Readonly<z.output<typeof sizingSchema>>;

/** How long a request to a fast target waits for its response. */
export const TIMEOUT_MS = 10_000;
/** A very long `--timeout` must not make every other wait as long. */
const STRETCH_MAX = 6;

/** A wait that suits a fast target, made longer in proportion to the timeout. */
export function stretchedMs(ms: number, timeoutMs: number): number {
  return ms * Math.min(Math.max(1, timeoutMs / TIMEOUT_MS), STRETCH_MAX);
}
