/** Detects a key that keeps the 429 of the service's own rate limit, although a request with another key is served. */

import { RETRY_AFTER_429 } from "../../model/run/trial-identity.ts";
import type { Anomaly } from "./anomaly.ts";
import type { Comparison } from "./violation.ts";

export function storedThrottleIn({ trial: { end } }: Comparison): Anomaly | null {
  if (end.identity?.name !== RETRY_AFTER_429.name) return null;
  const [retry, newcomer, nextRetry] = end.responses.map(({ status }) => status === 429);
  if (!retry || newcomer || !nextRetry) return null;
  return {
    kind: "valid-request-refused",
    told: "refusal-after-failure",
    work: "lacking",
    actual: "each retry gets 429, while a request with a new key is served",
    expected: "a normal response once the limit has ended",
  };
}
