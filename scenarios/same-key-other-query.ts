/** Sends one key to the same route twice: without a query string, and with one that changes the outcome. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt } from "../harness/operations/plan/attempts.ts";
import { rivalsInTurnAndRacing } from "../harness/operations/plan/bursts.ts";
import { bodyOf, controlAtUrl, keyOf } from "../harness/operations/plan/keys.ts";
import { endpointNeed, needed } from "../harness/operations/plan/need.ts";

export default {
  id: "same-key-other-query",
  title: "Same key, another query",
  requirement:
    "A request that reuses a key with a query string that changes the outcome never gets the first request's response",
  exercises: ["scopes-are-isolated"],
  needs: [
    endpointNeed(
      "`operations.*.query`",
      ({ query }) => query !== null,
      "the target file names no query string that changes the outcome (operations.<name>.query)",
      "no-query",
    ),
  ],

  plan(context) {
    const { endpoints, callers } = context;
    const endpoint = needed(endpoints.find(({ query }) => query !== null));
    const steps = rivalsInTurnAndRacing(context, (name): readonly AttemptPlan[] => {
      const first = attemptAt(context, endpoint.name, name);
      const second = {
        ...first,
        operation: `${name}-query`,
        ...bodyOf(context, name),
        key: keyOf(name),
        withQuery: true,
      };
      return [first, second];
    });
    return [...steps, ...controlAtUrl(context, { endpoint: endpoint.name, caller: callers[0], withQuery: true })];
  },
} satisfies Scenario;
