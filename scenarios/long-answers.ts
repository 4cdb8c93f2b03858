/**
 * The response is large. A target that stores responses in a column or cache entry of limited size may truncate them,
 * so that a retry gets only a part.
 */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { copies } from "../harness/operations/plan/attempts.ts";
import { need } from "../harness/operations/plan/need.ts";

const RETRIES = 2;

export default {
  id: "long-answers",
  title: "Large responses",
  requirement: "A retry gets the complete response, however large it is",
  exercises: ["replay-is-identical"],
  yield: 40,
  needs: [
    need(
      "`operations.*.large`, or a free text in a body",
      (context) => withLongResponses(context).length > 0,
      "the target file names no request with a large response (operations.<name>.large), and no request body has a " +
        "text field that could be made long",
      "no-large",
    ),
  ],

  plan(context) {
    const attempts = withLongResponses(context);
    return attempts.map((attempt) => ({ do: "send", attempts: copies(1 + RETRIES, attempt) }));
  },
} satisfies Scenario;

/**
 * Builds requests that get a large response. Without a `large` request it sends long text fields, which many services
 * echo. It tries two lengths, because the service's limit is unknown.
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
