/**
 * The target called the processor but did not record the result, and the client's retry resumes the operation. If the
 * target has a reconciler, another key keeps it busy meanwhile.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { hasUnnamedCalls } from "../harness/operations/plan/call-cells.ts";
import { placedAt, processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { failpoint, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { whileReconcilerIsBusy } from "../harness/operations/plan/reconciler.ts";

const PHASE = "downstream-called";
const AFTERMATH_MS = 400;

export default {
  id: "resumed-after-call",
  title: "A retry resumes after the downstream call",
  requirement:
    "A retry that resumes an operation asks the payment processor about the earlier call, and does not charge twice",
  exercises: ["one-downstream-operation", "no-blind-reexecution", "at-most-one-effect", "every-key-resolves"],
  yield: 4,
  faulty: true,
  isLong: true,
  needs: [failpoint([PHASE]), SHORT_LEASE],

  plan(context) {
    const endpoint = needed(context.endpoints.find(({ phases }) => phases.includes(PHASE)));
    const leaseMs = assumedLeaseMs(context.contract);
    const attempts = numbered(
      hasUnnamedCalls(context) ? 1 : context.samples * 2,
      attemptAt(context, endpoint.name, "resumed"),
    );
    // Makes the processor decline every second operation, because a retry must also resume after a decline.
    const declined =
      context.hasProcessor && endpoint.usualCall === undefined ? attempts.filter((_, index) => index % 2 === 1) : [];
    const resumed = underFaults(
      [...placedAt(PHASE, { fault: "throw" }, attempts), ...processorWill({ do: "decline" }, declined)],
      [{ do: "persist", attempts }],
    );
    return [
      ...whileReconcilerIsBusy(context, endpoint, leaseMs, resumed),
      { do: "wait", ms: AFTERMATH_MS },
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
