/** Recognises a key that stays in progress after its request was refused. */

import type { ReadResponse } from "./route-facts.ts";

/**
 * Whether the retry of a refused request is told to wait, or gets an error, in place of that refusal.
 * `repeatStatus` is the status of a plain repeat, with which a route may refuse each used key.
 */
export function hasStayedOpen(refusal: ReadResponse, retry: ReadResponse, repeatStatus: number | undefined): boolean {
  if (refusal.reading !== "refusal" || retry.status === refusal.status) return false;
  return retry.signal === "wait" || (retry.reading === "unknown" && retry.status !== repeatStatus);
}
