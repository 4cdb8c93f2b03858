/** Refusals that ask the client to retry later. */
import { Problem } from "./problem.ts";

/** Retry-After is the rest of the lease. By then, the key has a response or can be taken over. */
export function inFlight(leaseLeftMs: number): Problem {
  return new Problem(409, "request-in-flight", "A request with this Idempotency-Key is in flight", {
    "retry-after": wholeSeconds(leaseLeftMs),
  });
}

/** This response is not stored: a retry with the same key finds the outcome. */
export function outcomeUnknown(leaseLeftMs: number): Problem {
  const detail = "The outcome of the operation is not known yet; retry with the same Idempotency-Key";
  return new Problem(504, "outcome-unknown", detail, { "retry-after": wholeSeconds(leaseLeftMs) });
}

function wholeSeconds(ms: number): string {
  return String(Math.max(1, Math.ceil(ms / 1000)));
}
