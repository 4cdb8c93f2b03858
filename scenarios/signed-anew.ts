/**
 * A sender retries long after its first attempt. The old signature has expired, so it signs the message again with the
 * same id.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";

/** The age of an expired signature. Receivers accept signatures for five minutes. */
const EXPIRED_MS = 600_000;

export default {
  id: "signed-anew",
  title: "A redelivered message with a new signature",
  requirement: "A message takes effect once, even if some of its deliveries have an expired signature",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists"],
  needs: [
    endpointNeed(
      "`sign`",
      ({ isSigned }) => isSigned,
      "the target file names no request that is signed (sign)",
      "unsigned",
    ),
  ],

  plan({ samples, endpoints, callers }) {
    const signed = endpoints.filter(({ isSigned }) => isSigned);
    return signed.flatMap(({ name: endpoint }) =>
      times(samples, (sample): Step => {
        const now: AttemptPlan = { operation: `${endpoint}-${sample}`, endpoint, caller: callers[0] };
        const expired = { ...now, signedMsAgo: EXPIRED_MS };
        return { do: "send", attempts: [expired, now, expired, now] };
      }),
    );
  },
} satisfies Scenario;
