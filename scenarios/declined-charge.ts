/** The processor declines a charge, and the client retries. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { numbered, onReplica } from "../harness/plan/attempts.ts";
import { forCalls } from "../harness/plan/call-cells.ts";
import { processorWill, underFaults } from "../harness/plan/fault-steps.ts";
import { needed } from "../harness/plan/need.ts";
import { PROCESSOR } from "../harness/plan/needs.ts";

const REPLICA = 0;

const scenario: Scenario = {
  id: "declined-charge",
  title: "A declined call",
  requirement: "A decline is final: every retry gets the same decline, and the call has no effect",
  exercises: ["error-policy-is-kept", "one-downstream-operation", "no-blind-reexecution"],
  yield: 6,
  faulty: true,
  isLong: true,
  isCore: () => true,
  needs: [PROCESSOR],

  plan(context) {
    const { callers, endpoints, samples } = forCalls(context);
    const endpoint = needed(endpoints.find(({ isDownstream }) => isDownstream));
    const attempts = numbered(samples, { operation: "declined", endpoint: endpoint.name, caller: callers[0] });
    const onOneReplica = onReplica(REPLICA, attempts);
    return [
      ...underFaults(processorWill({ do: "decline" }, attempts), [
        { do: "start", attempts: onOneReplica },
        { do: "join" },
      ]),
      // Many services respond to the decline of a dependency with a 5xx. The report advises against that.
      { do: endpoint.usualCall === undefined ? "persist" : "send", attempts: onOneReplica },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
};

export default scenario;
