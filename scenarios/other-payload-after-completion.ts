/** A client reuses the key of a finished operation for a different payload. It must not get the first response. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { isNeutral } from "../harness/model/target/harm-only.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { withOtherPayload } from "../harness/operations/plan/keys.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { OUTCOME } from "../harness/operations/plan/needs.ts";

export default {
  id: "other-payload-after-completion",
  title: "A different payload after the first request has completed",
  requirement:
    "A request that reuses a key with a different payload is refused, has no effect, " +
    "and leaves the stored response unchanged",
  exercises: ["no-replay-across-mismatch", "no-effect-without-acceptance", "original-survives-rejection"],
  yield: 20,
  needs: [OUTCOME],

  plan({ samples, endpoints, callers, contract }) {
    const endpoint = needed(endpoints.find(({ fields }) => fields.length > 0));
    return times(samples, (sample) => {
      const first: AttemptPlan = { operation: `s${sample}`, endpoint: endpoint.name, caller: callers[0] };
      const other = withOtherPayload(first);
      // Shows whether the used key causes an error, or the payload itself.
      const alone: AttemptPlan = { ...first, operation: "other-alone", payload: { kind: "other" } };
      const controls = sample === samples && isNeutral(contract) ? [alone] : [];
      return { do: "send" as const, attempts: [first, other, other, first, first, ...controls] };
    });
  },
} satisfies Scenario;
