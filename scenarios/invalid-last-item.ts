/** A service that checks and stores the items of a list in one loop may keep the items before the invalid one. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";

export default {
  id: "invalid-last-item",
  title: "A list with an invalid last item, then the corrected retry",
  requirement: "When a list is refused for its last item, the corrected retry does not store the first items again",
  exercises: ["at-most-one-effect"],
  needs: [
    endpointNeed(
      "a list of objects in `request.body`",
      ({ hasList }) => hasList === true,
      "no client request has a list of items in its body",
      "no-list",
    ),
  ],

  plan({ endpoints, callers }) {
    return endpoints
      .filter(({ hasList }) => hasList)
      .map(({ name }): Step => {
        const corrected: AttemptPlan = { operation: name, endpoint: name, caller: callers[0] };
        return { do: "send", attempts: [{ ...corrected, payload: { kind: "invalid", item: "last" } }, corrected] };
      });
  },
} satisfies Scenario;
