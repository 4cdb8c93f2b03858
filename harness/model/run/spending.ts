/** What a run has sent to a service that Idemproof did not start, and what it has left there. */
import { z } from "zod";

export const spendingSchema = z.strictObject({
  /** Requests of the operations, also the first ones, repeats after a 429, and those that minimise a failure. */
  writes: z.int(),
  /** All other requests, such as those for the pages of a list. */
  reads: z.int(),
  /** How many of both a rate limit refused. */
  throttled: z.int(),
  /** Only with `--url`: the ids of the created objects, as far as responses and the list showed them. */
  created: z.array(z.string()).optional(),
  /** Some requests got no response or a server error, so the service may have more objects than `created`. */
  mayHaveMore: z.literal(true).optional(),
  /** How long the list was watched after the last request. */
  watchedMs: z.number().optional(),
  /** The statuses beside 429 that a rate limit was seen to send. */
  throttlesWith: z.array(z.int()).optional(),
  /** An experiment showed that the service responds with 429 to a duplicate in flight. */
  conflictsWith429: z.literal(true).optional(),
  /** A key got 429 again and again, while new keys right after it were served. */
  stores429: z.literal(true).optional(),
});

export type Spending = z.output<typeof spendingSchema>;
