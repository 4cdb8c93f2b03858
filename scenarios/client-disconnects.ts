/** The client disconnects while the handler is running and retries later, as it would after a timeout. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { SLOW } from "../harness/operations/plan/needs.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

export default {
  id: "client-disconnects",
  title: "The client disconnects while the handler is running",
  requirement: "If the client disconnects, the request takes effect at most once, and a retry gets its response",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  isBackground: true,
  needs: [SLOW],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const attempts = numbered(context.samples * 4, attemptAt(context, endpoint.name, "aborted"));
    const aborted = attempts.map(
      (attempt, index): AttemptPlan => ({
        ...attempt,
        condition: "slow",
        // Disconnect at four different times, from soon after the start to shortly before the response.
        abortAfterMs: Math.ceil((endpoint.slowMs * (1 + (index % 4))) / 5),
      }),
    );
    return [
      { do: "burst", barrier: barrierOf(context, 0), attempts: aborted },
      { do: "persist", attempts },
      { do: "wait", ms: endpoint.slowMs },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
