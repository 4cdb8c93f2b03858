/** One key for two different operations of the same API. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { rivalsInTurnAndRacing } from "../harness/plan/bursts.ts";
import { bodyOf, keyOf } from "../harness/plan/keys.ts";

const scenario: Scenario = {
  id: "same-key-other-route",
  title: "Same key, another route",
  requirement: "A key that was used on one route never gets the answer of another route",
  exercises: ["scopes-are-isolated"],

  plan(context) {
    const { endpoints, callers } = context;
    const [one, other] = endpoints;
    if (other === undefined) return { skip: "the target file names only one operation" };
    return rivalsInTurnAndRacing(context, (name) => [
      { operation: name, endpoint: one.name, caller: callers[0] },
      {
        operation: `${name}-other`,
        ...bodyOf(context, name),
        key: keyOf(name),
        endpoint: other.name,
        caller: callers[0],
      },
    ]);
  },
};

export default scenario;
