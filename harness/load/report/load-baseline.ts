/** The part of `load.json` that compares a load with an earlier one. */
import { z } from "zod";

export const COMPARED = ["rate", "p50", "p90", "p99", "p99.9", "max", "errors", "shed"] as const;

/** Operations per second, microseconds, and shares of the requests. Null: no request was sent. */
const values = z.record(z.enum(COMPARED), z.number()).nullable();

/** What a comparison needs of a load. */
const side = z.strictObject({
  startedAt: z.string(),
  values,
  /** Of a mix. */
  byOperation: z.record(z.string(), values).optional(),
  /** What decides the figures besides the service, in words, such as the number of connections. */
  conditions: z.record(z.string(), z.string()),
  /** Of the whole load. Null: the service decided it, as in a search or a closed loop. */
  offered: z.strictObject({ rate: z.number(), operations: z.int() }).nullable(),
  /** Why its figures cannot be trusted, or null. */
  doubt: z.string().nullable(),
});

export const baselineSchema = z.strictObject({
  /** As it was given. */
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
