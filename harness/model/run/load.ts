/** How much load a run puts on its target, and the measurement behind that choice. Reports store both. */
import { z } from "zod";
import { SIZE_NAMES } from "../target/size.ts";

export const loadLimitsSchema = z.strictObject({
  /** Limit for the requests that a scenario sends at once. Default: each scenario has its usual sizes. */
  inFlightMax: z.int().optional(),
  /** The fraction of their usual keys and repetitions that scenarios use. Default: 1. */
  share: z.number().optional(),
  /** The number of simultaneous operations that the target can serve in time. Default: no limit. */
  crowdMax: z.int().optional(),
});

export type LoadLimits = Readonly<z.output<typeof loadLimitsSchema>>;

export const speedSchema = z.strictObject({
  /** The response time of a single request. */
  latencyMs: z.number(),
  /**
   * The latency that each additional concurrent request to one replica adds. Near zero for a handler that only waits.
   */
  costMs: z.number(),
  /** The time for the `setup` of one operation. */
  setupMs: z.number(),
  /** The factor by which other processes slowed down this machine. */
  slowdown: z.number(),
  /** The CPU time per request, or the CPU time of `setup` per request if that is larger. Absent if unknown. */
  cpuMs: z.number().optional(),
});

export type Speed = Readonly<z.output<typeof speedSchema>>;

/** The chosen size of a run, and the basis for that choice. */
export const sizingSchema = z.strictObject({
  name: z.enum(SIZE_NAMES),
  /** The work time of one request on an idle machine, which determines the size. */
  workMs: z.number(),
  by: z.enum(["measurement", "earlier-run", "target-file"]),
  /** The measurement is close to a threshold, so another machine may choose another size. */
  isNearLimit: z.boolean(),
});

export type Sizing = Readonly<z.output<typeof sizingSchema>>;

/** How long a request to a fast target waits for its response. */
export const TIMEOUT_MS = 10_000;
/** Limits how much a very long `--timeout` extends the other waits. */
const STRETCH_MAX = 6;

/** Scales a wait that suits a fast target in proportion to the request timeout. */
export function stretchedMs(ms: number, timeoutMs: number): number {
  return ms * Math.min(Math.max(1, timeoutMs / TIMEOUT_MS), STRETCH_MAX);
}
