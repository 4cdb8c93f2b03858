/** The client disconnects while the handler is running and retries later, as it would after a timeout. */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { SLOW_OR_URL } from "../harness/operations/plan/needs.ts";
import { runningEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

export default {
  id: "client-disconnects",
  title: "The client disconnects while the handler is running",
  requirement: "If the client disconnects, the request takes effect at most once, and a retry gets its response",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  isBackground: true,
  needs: [SLOW_OR_URL],

  plan(context) {
    const endpoint = needed(runningEndpoint(context));
    const attempts = numbered(context.samples * 4, attemptAt(context, endpoint.name, "aborted"));
    const aborted = attempts.map(
      (attempt, index): AttemptPlan => ({
        ...attempt,
        ...(!context.direct && { condition: "slow" }),
        abortAfterMs: Math.ceil(waitOf(context, endpoint.slowMs, index)),
      }),
    );
    return [
      { do: "burst", barrier: barrierOf(context, 0), ...(context.direct && { mayMiss: true }), attempts: aborted },
      { do: "persist", attempts },
      { do: "wait", ms: endpoint.slowMs },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/**
 * When the client disconnects: from soon after the start to shortly before the response. With `--url`, the handler may
 * take only a small part of the request's time, so each client waits half as long as the one before.
 */
function waitOf({ direct }: PlanContext, requestMs: number, index: number): number {
  return direct ? (0.8 * requestMs) / 2 ** (index % 8) : (requestMs * (1 + (index % 4))) / 5;
}
