/** One key for the same action on two resources, such as the captures of two payments. Often only the path differs. */
import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { rivalsInTurnAndRacing } from "../harness/plan/bursts.ts";
import { keyOf } from "../harness/plan/keys.ts";
import { SETUP } from "../harness/plan/needs.ts";

const scenario: Scenario = {
  id: "same-key-other-resource",
  title: "Same key, another resource",
  requirement:
    "A request that reuses a key on another resource is executed or refused, and " +
    "never gets the first resource's response",
  exercises: ["scopes-are-isolated"],
  yield: 20,
  needs: [SETUP],

  plan(context) {
    const [caller] = context.callers;
    return context.endpoints
      .filter(({ hasSetup }) => hasSetup)
      .flatMap(({ name: endpoint }) =>
        rivalsInTurnAndRacing(context, (name): readonly AttemptPlan[] => {
          const operation = `${endpoint}-${name}`;
          return [
            { operation, endpoint, caller },
            { operation: `${operation}-other`, endpoint, caller, key: keyOf(operation), onOtherResource: true },
          ];
        }),
      );
  },
};

export default scenario;
