/** The part of a bench report that says how the removal of expired records affects requests. */
import { z } from "zod";

/**
 * The latencies of requests with a new key, in microseconds from their scheduled start. A percentile is null if it has
 * too few samples.
 */
const tail = z.strictObject({
  samples: z.int(),
  p50: z.number().nullable(),
  p99: z.number().nullable(),
  "p99.9": z.number().nullable(),
  max: z.number().nullable(),
  /** The length of the measurement period, in milliseconds. */
  ms: z.number(),
});

export const cleanupSchema = z.strictObject({
  /** Records that the bench added. All of them expire at the same moment. */
  expired: z.int(),
  /** How many of the expired records the target's own cleanup removed within the time limit. */
  removed: z.int(),
  /** The time from the expiry until the last record was removed. Null if some remained when the wait ended. */
  tookMs: z.number().nullable(),
  /** Requests per second. */
  rate: z.number(),
  /** The latencies while all records exist and none has expired. */
  before: tail,
  /** The latencies from the expiry until the last record was removed, measured for at least as long as `before`. */
  during: tail,
  /** Requests that got no response, or a response that is wrong for a first use. */
  others: z.int(),
  /** True if the generator stopped sending because too many requests were in flight. */
  isOverrun: z.boolean(),
  /** How late the generator sent requests, at p99. */
  lateMicros: z.number(),
});

export type CleanupReport = z.output<typeof cleanupSchema>;
export type Tail = z.output<typeof tail>;
