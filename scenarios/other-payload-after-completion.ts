/** A client uses the key of a finished operation for another payload. Its mistake must not get it a wrong answer. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { times } from "../harness/plan/attempts.ts";
import { keyOf } from "../harness/plan/keys.ts";
import { needed } from "../harness/plan/need.ts";
import { OUTCOME } from "../harness/plan/needs.ts";

const scenario: Scenario = {
  id: "other-payload-after-completion",
  title: "Another payload after completion",
  requirement: "Another payload with a used key is refused and has no effect, and the first answer stays",
  exercises: ["no-replay-across-mismatch", "no-effect-without-acceptance", "original-survives-rejection"],
  needs: [OUTCOME],

  plan({ samples, endpoints, callers }) {
    const endpoint = needed(endpoints.find(({ fields }) => fields.length > 0));
    return times(samples, (sample) => {
      const first: AttemptPlan = { operation: `s${sample}`, endpoint: endpoint.name, caller: callers[0] };
      const other: AttemptPlan = {
        ...first,
        operation: `s${sample}-other`,
        key: keyOf(`s${sample}`),
        payload: { kind: "other" },
      };
      return { do: "send" as const, attempts: [first, other, other, first, first] };
    });
  },
};

export default scenario;
