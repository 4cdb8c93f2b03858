/** Checks that the original response is still replayed after each kind of rejected request with the same key. */

import type { AttemptPlan, Endpoint, Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies, times } from "../harness/operations/plan/attempts.ts";
import { keyOf } from "../harness/operations/plan/keys.ts";
import { either, needed } from "../harness/operations/plan/need.ts";
import { INVALID, OUTCOME } from "../harness/operations/plan/needs.ts";

export default {
  id: "retry-after-each-rejection",
  title: "Retry after each kind of rejection",
  requirement:
    "A rejected request with a used key changes nothing: a retry of the original still gets the first response",
  exercises: ["original-survives-rejection", "once-completed-always-completed"],
  isBackground: true,
  needs: [either(OUTCOME, INVALID)],

  plan({ endpoints, callers, samples }) {
    const endpoint = needed(endpoints.find(({ fields, hasInvalid }) => fields.length > 0 || hasInvalid));
    return times(samples, (sample): readonly Step[] => {
      const first: AttemptPlan = { operation: `s${sample}`, endpoint: endpoint.name, caller: callers[0] };
      const rejected = rejections(endpoint, first);
      return [
        { do: "send", attempts: [first, ...rejected.flatMap((rejection) => [rejection, first, first])] },
        ...inFlightRejection(endpoint, { ...first, operation: `s${sample}-slow` }),
      ];
    }).flat();
  },
} satisfies Scenario;

function rejections({ fields, hasInvalid }: Endpoint, first: AttemptPlan): readonly AttemptPlan[] {
  const kinds = [...(fields.length > 0 ? ["other" as const] : []), ...(hasInvalid ? ["invalid" as const] : [])];
  return kinds.map((kind) => ({
    ...first,
    operation: `${first.operation}-${kind}`,
    key: keyOf(first.operation),
    payload: { kind },
  }));
}

/** A duplicate that gets "in progress" while the first request is running. */
function inFlightRejection({ slowMs }: Endpoint, attempt: AttemptPlan): readonly Step[] {
  if (slowMs === null) return [];
  const slow: AttemptPlan = { ...attempt, condition: "slow" };
  return [
    { do: "start", attempts: [slow] },
    { do: "wait", ms: Math.ceil(slowMs / 4) },
    { do: "send", attempts: [slow] },
    { do: "join" },
    { do: "send", attempts: copies(2, attempt) },
  ];
}
