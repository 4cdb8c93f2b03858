/**
 * The target called the processor and did not record the answer, and the client's own retry resumes the operation. A
 * target with a reconciler has it busy with another key for that time.
 */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { numbered } from "../harness/plan/attempts.ts";
import { noPlaceAt } from "../harness/plan/failpoints.ts";
import { placedAt, processorWill, underFaults } from "../harness/plan/fault-steps.ts";
import { waitableLease } from "../harness/plan/lease.ts";
import { whileReconcilerIsBusy } from "../harness/plan/reconciler.ts";

const PHASE = "downstream-called";
const AFTERMATH_MS = 400;

const scenario: Scenario = {
  id: "resumed-after-call",
  title: "Resumed after the downstream call",
  requirement:
    "An attempt that resumes an operation asks the processor about the earlier call, and charges nothing twice",
  exercises: ["one-downstream-operation", "no-blind-reexecution", "at-most-one-effect", "every-key-resolves"],
  faulty: true,
  isLong: true,

  plan(context) {
    const endpoint = context.endpoints.find(({ phases }) => phases.includes(PHASE));
    if (endpoint === undefined) {
      return noPlaceAt(context, [PHASE]);
    }
    const lease = waitableLease(context);
    if ("skip" in lease) return lease;
    const attempts = numbered(context.samples * 2, {
      operation: "resumed",
      endpoint: endpoint.name,
      caller: context.callers[0],
    });
    // The earlier call may also have been declined.
    const declined = context.hasProcessor ? attempts.filter((_, index) => index % 2 === 1) : [];
    const resumed = underFaults(
      [...placedAt(PHASE, { fault: "throw" }, attempts), ...processorWill({ do: "decline" }, declined)],
      [{ do: "persist", attempts }],
    );
    return [
      ...whileReconcilerIsBusy(context, endpoint, lease.leaseMs, resumed),
      { do: "wait", ms: AFTERMATH_MS },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
};

export default scenario;
