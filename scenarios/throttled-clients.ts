/**
 * So many clients send at once that a rate limit may refuse some of them. They wait as long as `Retry-After` says and
 * retry. The target must not have stored the refusal as the response for their keys.
 */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { atAllEndpoints, attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { scaled, wavesOf } from "../harness/operations/plan/sizes.ts";

const CLIENTS = 100;
/** The number of requests with new keys that check whether the rate limit has ended. */
const NEWCOMERS = 3;

export default {
  id: "throttled-clients",
  title: "Rate-limited clients",
  requirement: "A rate-limited client that waits for Retry-After gets a normal response, and not a stored 429",
  exercises: ["every-key-resolves", "acknowledged-effect-exists"],
  yield: 15,
  // Run in isolation, because the rate limit would also refuse the requests of other scenarios.
  faulty: true,

  plan(context) {
    const attempts = atAllEndpoints(context, scaled(context, CLIENTS), "crowd");
    const { endpoints } = context;
    return [
      ...wavesOf(attempts, context.crowdMax).map((wave) => ({ do: "persist" as const, attempts: wave })),
      {
        do: "send",
        attempts: numbered(NEWCOMERS, attemptAt(context, endpoints[0].name, "newcomer")),
      },
      // Retries each unfinished operation only once more. Retrying for longer could outlast the retention, which would
      // hide a stored refusal.
      { do: "send", attempts, only: "unanswered" },
    ];
  },
} satisfies Scenario;
