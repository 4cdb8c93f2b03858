/**
 * The processor has charged or declined, the target fails before it records that, and the client never retries. The
 * target's reconciler must finish the operation from any phase, as a retry would have done. Only the declined
 * operations are sent again, to check that they stay declined.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Endpoint, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, attemptAt, times } from "../harness/operations/plan/attempts.ts";
import { placedAt, processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { endpointNeed, needed } from "../harness/operations/plan/need.ts";
import { PROCESSOR, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

/** The phases from the processor's decision to the commit that records it. */
const PHASES = ["downstream-called", "outcome-recorded", "before-completion", "before-commit"];
const RECONCILING = "reconciling";
/** A reconciler checks the key within this time after its lease has expired, even one with backoff. */
const RECONCILED_MS = 2_500;
/** The client's timeout for its first response. The target's call to the processor has timed out by then. */
const CLIENT_TIMEOUT_MS = 600;
/** The processor takes this much longer than a lease, so that a retry comes in between. */
const BEYOND_LEASE_MS = 1_000;
const RETRIES = 4;
const BETWEEN_RETRIES_MS = 100;

export default {
  id: "client-gives-up",
  title: "The client gives up after the downstream call",
  requirement:
    "After the payment processor has charged or declined, the service finishes the " +
    "operation even if the client never retries",
  exercises: ["one-downstream-operation"],
  isBackground: true,
  isLong: true,
  needs: [
    PROCESSOR,
    endpointNeed(
      "a failpoint `reconciling`",
      isReconciled,
      `no operation that calls a provider has a failpoint ${RECONCILING}, which shows that the target ` +
        "finishes abandoned operations in the background (operations.<name>.failpoints)",
      "no-failpoints",
    ),
    SHORT_LEASE,
  ],

  plan(context) {
    const endpoint = needed(context.endpoints.find(isReconciled));
    const leaseMs = assumedLeaseMs(context.contract);
    const named = (operation: string): AttemptPlan => ({
      ...attemptAt(context, endpoint.name, operation),
      stopsAtSuccess: true,
    });
    const phases = PHASES.filter((phase) => endpoint.phases.includes(phase));
    const charged = phases.map((phase) => named(`charged ${phase}`));
    const declined = phases.map((phase) => named(`declined ${phase}`));
    const failures = [charged, declined].flatMap((attempts) =>
      phases.flatMap((phase, index) => placedAt(phase, { fault: "throw" }, attempts.slice(index, index + 1))),
    );
    return [
      ...warmUp(context, endpoint.name),
      ...(endpoint.canFail ? failedRetries(named("retried"), leaseMs) : []),
      ...underFaults(
        [...failures, ...processorWill({ do: "decline" }, declined)],
        [{ do: "start", attempts: [...charged, ...declined] }, { do: "join" }],
      ),
      { do: "wait", ms: leaseMs + RECONCILED_MS },
      { do: "observe" },
      { do: "persist", attempts: declined },
    ];
  },
} satisfies Scenario;

function isReconciled({ isDownstream, phases }: Endpoint): boolean {
  return isDownstream && phases.includes(RECONCILING);
}

/** The retries take over the key while the processor is still working, and fail before they query it. */
function failedRetries(attempt: AttemptPlan, leaseMs: number): readonly Step[] {
  return underFaults(processorWill({ do: "late", ms: leaseMs + BEYOND_LEASE_MS }, [attempt]), [
    { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS, [attempt]) },
    { do: "join" },
    { do: "wait", ms: Math.max(0, leaseMs - CLIENT_TIMEOUT_MS) },
    ...times(RETRIES, (): readonly Step[] => [
      { do: "wait", ms: BETWEEN_RETRIES_MS },
      { do: "send", attempts: [{ ...attempt, condition: "fails" }] },
    ]).flat(),
    { do: "wait", ms: BEYOND_LEASE_MS },
  ]);
}
