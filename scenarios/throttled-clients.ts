/**
 * So many clients come at once that a rate limit may refuse some of them. They wait for as long as `Retry-After` says
 * and ask again. The refusal must not have become the answer to their keys.
 */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { atAllEndpoints, numbered } from "../harness/plan/attempts.ts";
import { scaled, wavesOf } from "../harness/plan/sizes.ts";

const CLIENTS = 100;
/** New keys, which show whether the rate limit is over. */
const NEWCOMERS = 3;

const scenario: Scenario = {
  id: "throttled-clients",
  title: "Clients that a rate limit refuses",
  requirement: "A client that was told to slow down, and does, gets the answer to its request",
  exercises: ["every-key-resolves", "acknowledged-effect-exists"],
  // The rate limit would refuse the requests of other scenarios too.
  faulty: true,

  plan(context) {
    const attempts = atAllEndpoints(context, scaled(context, CLIENTS), "crowd");
    const { endpoints, callers } = context;
    return [
      ...wavesOf(attempts, context.crowdMax).map((wave) => ({ do: "persist" as const, attempts: wave })),
      {
        do: "send",
        attempts: numbered(NEWCOMERS, { operation: "newcomer", endpoint: endpoints[0].name, caller: callers[0] }),
      },
      // One more request each. A longer wait could outlast the retention, after which a stored refusal is forgotten.
      { do: "send", attempts, only: "unanswered" },
    ];
  },
};

export default scenario;
