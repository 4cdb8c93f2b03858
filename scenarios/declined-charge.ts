/** The processor declines a charge, and the client retries. A dependency also refuses a call once, and accepts its retry. */

import type { ProcessorBehaviour } from "../harness/model/run/fault.ts";
import { siteOf } from "../harness/model/run/outbound.ts";
import type { Endpoint, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica } from "../harness/operations/plan/attempts.ts";
import { forCalls } from "../harness/operations/plan/call-cells.ts";
import { processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { PROCESSOR } from "../harness/operations/plan/needs.ts";

const REPLICA = 0;

export default {
  id: "declined-charge",
  title: "A declined call",
  requirement: "A declined call has no effect, and a retry gets the same decline or executes the whole operation",
  exercises: ["error-policy-is-kept", "one-downstream-operation", "no-blind-reexecution"],
  yield: 6,
  faulty: true,
  isLong: true,
  isCore: () => true,
  needs: [PROCESSOR],

  plan(context) {
    const { endpoints, samples } = forCalls(context);
    const endpoint = needed(endpoints.find(({ isDownstream }) => isDownstream));
    const retriedAfter = (behaviour: ProcessorBehaviour, operation: string): readonly Step[] => {
      const attempts = numbered(samples, attemptAt(context, endpoint.name, operation));
      const onOneReplica = onReplica(REPLICA, attempts);
      return [
        ...underFaults(processorWill(behaviour, attempts), [{ do: "start", attempts: onOneReplica }, { do: "join" }]),
        // With a dependency, do not wait for a final response. Many services answer its decline with a 5xx, which the
        // report advises against.
        { do: endpoint.usualCall === undefined ? "persist" : "send", attempts: onOneReplica },
        { do: "send", attempts },
      ];
    };
    return [
      ...retriedAfter({ do: "decline" }, "declined"),
      ...(waitsForDependency(endpoint) ? retriedAfter({ do: "refuse-before" }, "refused") : []),
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/**
 * Whether the response waits for a dependency's call. Only then can a single refusal be tested: `${processor}` stores
 * every decline, and the client never sees the result of a later call.
 */
function waitsForDependency({ calls = [], usualCall }: Endpoint): boolean {
  return calls.some((call) => call.isAwaited && siteOf(call) === usualCall);
}
