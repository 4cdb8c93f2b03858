/**
 * The processor has decided, the target fails before it records the outcome, and the client never asks again. The
 * charge must not depend on a client that has left: however far the operation had come, the target's reconciler has to
 * finish it, as a retry would have done. Only the declined operations are requested again, to see that they stay
 * declined.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Endpoint, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, times } from "../harness/plan/attempts.ts";
import { placedAt, processorWill, underFaults } from "../harness/plan/fault-steps.ts";
import { endpointNeed, needed } from "../harness/plan/need.ts";
import { PROCESSOR, SHORT_LEASE } from "../harness/plan/needs.ts";
import { warmUp } from "../harness/plan/warm-up.ts";

/** From the processor's decision to the commit that records it. */
const PHASES = ["downstream-called", "outcome-recorded", "before-completion", "before-commit"];
const RECONCILING = "reconciling";
/**
 * After a lease has expired, a reconciler has looked at the key within this time, even one that waits longer after each
 * look.
 */
const RECONCILED_MS = 2_500;
/** A client does not wait longer for its first answer. The target has given up on the processor by then. */
const PATIENCE_MS = 600;
/** The processor takes this much longer than a lease, so that a retry comes in between. */
const BEYOND_LEASE_MS = 1_000;
const RETRIES = 4;
const BETWEEN_RETRIES_MS = 100;

const scenario: Scenario = {
  id: "client-gives-up",
  title: "The client gives up after the downstream call",
  requirement: "An operation that the processor has decided is finished even if no client ever asks again",
  exercises: ["one-downstream-operation"],
  isBackground: true,
  isLong: true,
  needs: [
    PROCESSOR,
    endpointNeed(
      "a failpoint `reconciling`",
      isReconciled,
      `no operation that calls the lab's processor has a failpoint ${RECONCILING}, which says that the target finishes operations without their clients (operations.<name>.failpoints)`,
    ),
    SHORT_LEASE,
  ],

  plan(context) {
    const endpoint = needed(context.endpoints.find(isReconciled));
    const leaseMs = assumedLeaseMs(context.contract);
    const named = (operation: string): AttemptPlan => ({
      operation,
      endpoint: endpoint.name,
      caller: context.callers[0],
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
};

function isReconciled({ isDownstream, phases }: Endpoint): boolean {
  return isDownstream && phases.includes(RECONCILING);
}

/** The retries take the key over while the processor is still at work, and fail before they ask it. */
function failedRetries(attempt: AttemptPlan, leaseMs: number): readonly Step[] {
  return underFaults(processorWill({ do: "late", ms: leaseMs + BEYOND_LEASE_MS }, [attempt]), [
    { do: "start", attempts: abortedAfter(PATIENCE_MS, [attempt]) },
    { do: "join" },
    { do: "wait", ms: Math.max(0, leaseMs - PATIENCE_MS) },
    ...times(RETRIES, (): readonly Step[] => [
      { do: "wait", ms: BETWEEN_RETRIES_MS },
      { do: "send", attempts: [{ ...attempt, condition: "fails" }] },
    ]).flat(),
    { do: "wait", ms: BEYOND_LEASE_MS },
  ]);
}

export default scenario;
