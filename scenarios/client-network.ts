/**
 * The client's own network fails during a request: it is late, slow, sent in pieces, reset before or after the request
 * was executed, cut short, or silent. The client cannot know what happened, so it retries over a working connection.
 */

import { NETWORK_FAULTS, type NetworkFault } from "../harness/model/run/fault.ts";
import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { hasNoPhaseAfterEffect } from "../harness/operations/plan/core-faults.ts";
import { link } from "../harness/operations/plan/needs.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

/** The client's timeout for a response that may never come. */
const CLIENT_TIMEOUT_MS = 500;
const FAULTY_REPLICA = 0;

export default {
  id: "client-network",
  title: "The client's network fails",
  requirement:
    "If the network loses a request or its response, a retry gets the response, and the operation takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: hasNoPhaseAfterEffect,
  usesLinks: true,
  needs: [link("client")],

  plan(context) {
    return [
      ...warmUp(context, context.endpoints[0].name),
      ...NETWORK_FAULTS.flatMap((fault) => underFault(context, fault)),
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/**
 * Injects one network fault, and retries right after it. With a short retention, keys would expire if all retries
 * waited for the last fault.
 */
function underFault({ endpoints, callers }: PlanContext, fault: NetworkFault): readonly Step[] {
  const attempts = endpoints.flatMap(({ name }) =>
    withTwin({ operation: `${name}: ${fault}`, endpoint: name, caller: callers[0] }),
  );
  const fired = attempts.map(
    (attempt): AttemptPlan => ({
      ...attempt,
      replica: FAULTY_REPLICA,
      throughLink: true,
      abortAfterMs: CLIENT_TIMEOUT_MS,
    }),
  );
  return [
    {
      do: "during",
      fault: { fault, link: "client", replica: FAULTY_REPLICA },
      steps: [{ do: "start", attempts: fired }, { do: "join" }],
    },
    { do: "persist", attempts },
    { do: "send", attempts },
  ];
}
