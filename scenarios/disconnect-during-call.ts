/** The client disconnects while the processor handles its charge, and retries at once. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { abortedAfter, attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { forCalls } from "../harness/operations/plan/call-cells.ts";
import { processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { PROCESSOR } from "../harness/operations/plan/needs.ts";

/** The delay of the payment processor's response. It is below the timeout of most services. */
const CALL_MS = 250;
/** When the client disconnects. This falls within the processor call, even if the call starts late. */
const CLIENT_TIMEOUT_MS = 150;

export default {
  id: "disconnect-during-call",
  title: "The client disconnects during the downstream call",
  requirement:
    "If the client disconnects during the downstream call and retries at once, the service makes no second call",
  exercises: ["one-downstream-operation", "no-blind-reexecution", "at-most-one-effect", "every-key-resolves"],
  yield: 15,
  faulty: true,
  isLong: true,
  needs: [PROCESSOR],

  plan(context) {
    const { endpoints, samples } = forCalls(context);
    const endpoint = needed(endpoints.find(({ isDownstream }) => isDownstream));
    const attempts = numbered(samples, attemptAt(context, endpoint.name, "aborted"));
    return [
      ...underFaults(processorWill({ do: "late", ms: CALL_MS }, attempts), [
        { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS, attempts) },
        { do: "join" },
        { do: "persist", attempts },
      ]),
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
