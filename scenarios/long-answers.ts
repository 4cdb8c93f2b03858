/**
 * The answer is long. A target that stores answers in a column or a cache entry of limited size may cut them, and the
 * client gets a part of its answer when it asks again.
 */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { copies } from "../harness/plan/attempts.ts";
import { need } from "../harness/plan/need.ts";

const RETRIES = 2;

const scenario: Scenario = {
  id: "long-answers",
  title: "Long answers",
  requirement: "A retry gets the whole answer, however long it is",
  exercises: ["replay-is-identical"],
  needs: [
    need(
      "`operations.*.large`, or a free text in a body",
      (context) => withLongResponses(context).length > 0,
      "the target file names no request with a large answer (operations.<name>.large), and no text in a body that could be long",
    ),
  ],

  plan(context) {
    const attempts = withLongResponses(context);
    return attempts.map((attempt) => ({ do: "send", attempts: copies(1 + RETRIES, attempt) }));
  },
};

/**
 * Many targets repeat the texts of a request in their answer. Each text is tried in two lengths, since nobody knows which
 * of them the target accepts.
 */
function withLongResponses({ endpoints, callers }: PlanContext): readonly AttemptPlan[] {
  return endpoints.flatMap(({ name: endpoint, hasLarge, texts }): readonly AttemptPlan[] => {
    const caller = callers[0];
    if (hasLarge) return [{ operation: endpoint, endpoint, caller, large: true }];
    return texts.flatMap((field) =>
      (["long", "very-long"] as const).map((variation) => ({
        operation: `${endpoint}: ${variation} ${field}`,
        endpoint,
        caller,
        payload: { kind: "changed", field, variation },
      })),
    );
  });
}

export default scenario;
