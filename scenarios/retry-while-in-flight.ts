/** A client retries while its first request is still running. Then it waits as long as Retry-After says. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { SLOW } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

export default {
  id: "retry-while-in-flight",
  title: "Retry while the first request is running",
  requirement: "A client that retries early and obeys Retry-After gets the response of its first request",
  exercises: ["every-key-resolves", "conflict-only-while-in-flight", "replay-is-identical"],
  needs: [SLOW],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const attempts = numbered(keysAtOnce(context, context.samples * 2), {
      ...attemptAt(context, endpoint.name, "in-flight"),
      condition: "slow",
    });
    return [
      { do: "start", attempts },
      { do: "wait", ms: Math.ceil(endpoint.slowMs / 4) },
      { do: "persist", attempts },
      { do: "join" },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
