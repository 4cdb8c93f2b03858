/** Counts the requests that a run sent to an already running service, and lists the objects that it created there. */
import { z } from "zod";

export const spendingSchema = z.strictObject({
  /**
   * The number of requests to the operations. Includes the initial requests, retries after a 429, and those that
   * minimise a failure.
   */
  writes: z.int(),
  /** The number of requests that are not `writes`, such as those that fetch the pages of a list. */
  reads: z.int(),
  /** How many of the writes and reads a rate limit refused. */
  throttled: z.int(),
  /** Only with `--url`: the ids of the created objects that appeared in responses or in the service's list endpoint. */
  created: z.array(z.string()).optional(),
  /** Some requests got no response or a server error, so the service may have more objects than `created`. */
  mayHaveMore: z.literal(true).optional(),
  /** How long the list was watched after the last request. */
  watchedMs: z.number().optional(),
  /** The statuses beside 429 that a rate limit was seen to send. */
  throttlesWith: z.array(z.int()).optional(),
  /** An experiment showed that the service responds with 429 to a duplicate in flight. */
  conflictsWith429: z.literal(true).optional(),
  /** The service seems to store 429 responses: one key kept getting 429, while new keys were served. */
  stores429: z.literal(true).optional(),
});

export type Spending = z.output<typeof spendingSchema>;
