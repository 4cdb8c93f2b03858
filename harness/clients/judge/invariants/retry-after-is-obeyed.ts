/** RFC 9110 section 10.2.3. A client that comes back early adds to the load that made the API refuse it. */
import { verdictOf } from "../../../model/run/invariant.ts";
import { EARLY_TIMER_MS } from "../../../model/run/tolerances.ts";
import { type ClientInvariant, responseText, secondsText, shownBy } from "../client-invariant.ts";
import { retriesOf } from "../operations.ts";

export const retryAfterIsObeyed: ClientInvariant = {
  id: "retry-after-is-obeyed",
  level: "must",
  statement: "The client waits at least as long as Retry-After says before it retries.",
  check({ operations }) {
    const told = operations
      .flatMap(retriesOf)
      .filter(([before, retry]) => before.retryAfterMs && before.life === retry.life);
    const violations = told.flatMap(([before, retry]) => {
      const waitedMs = (retry.arrivedAt - before.answeredAt) / 1000;
      const toldMs = before.retryAfterMs ?? 0;
      if (waitedMs >= toldMs - EARLY_TIMER_MS) return [];
      return shownBy([before, retry], {
        kind: "early-retry",
        message: `after ${responseText(before)}, the client retried too early`,
        expected: `a wait of at least ${secondsText(toldMs)}`,
        actual: `a wait of ${secondsText(waitedMs)}`,
        repair: "Wait for the longer of Retry-After and your own backoff. The header counts seconds, not milliseconds.",
      });
    });
    return verdictOf(told.length, violations, "the client never retried after a response with Retry-After");
  },
};
