/** The part of `load.json` that compares a load with an earlier one. */
import { z } from "zod";

export const COMPARED = ["rate", "p50", "p90", "p99", "p99.9", "max", "errors", "shed"] as const;

/**
 * The rate in operations per second, latencies in microseconds, and errors as shares of the requests. Null if no
 * request was sent.
 */
const values = z.record(z.enum(COMPARED), z.number()).nullable();

/** The data of one of the two compared loads. */
const side = z.strictObject({
  startedAt: z.string(),
  values,
  /** The values of each operation in a mix. */
  byOperation: z.record(z.string(), values).optional(),
  /** How far the noise reaches below and above each value, as shares of it. Absent if it was not recorded. */
  spread: z.record(z.enum(COMPARED), z.strictObject({ low: z.number(), high: z.number() })).optional(),
  /** The CPU share of processes that the load did not start. Absent if it was not recorded. */
  otherWork: z.number().optional(),
  /** The test conditions that affect the figures, as text, such as the number of connections. */
  conditions: z.record(z.string(), z.string()),
  /** The offered traffic of the whole load. Null if the service's speed decided it, as in a search or a closed loop. */
  offered: z.strictObject({ rate: z.number(), operations: z.int() }).nullable(),
  /** Why this load's figures are unreliable. Null if they are reliable. */
  doubt: z.string().nullable(),
});

export const baselineSchema = z.strictObject({
  /** The baseline's path, as the user gave it. */
  file: z.string(),
  before: side,
  now: side,
  /** Why the two loads are not comparable. */
  warnings: z.array(z.string()),
});

export type ComparedFigure = (typeof COMPARED)[number];
export type ComparedLoad = z.output<typeof side>;
export type Comparison = z.output<typeof baselineSchema>;
/** An earlier load. */
export type Baseline = Pick<Comparison, "file" | "before">;
