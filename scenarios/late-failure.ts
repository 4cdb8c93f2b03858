/**
 * A holder outlives its lease, another attempt finishes the operation, and only then the old holder fails. If the
 * operation calls the processor, the old holder fails while the other attempt is still calling: a key that is freed at
 * that moment lets the next attempt call again without asking.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Endpoint, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica } from "../harness/operations/plan/attempts.ts";
import { forCalls } from "../harness/operations/plan/call-cells.ts";
import { placedAt, processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { TAKEOVER_MS, takeover } from "../harness/operations/plan/holders.ts";
import { endpointNeed, needed } from "../harness/operations/plan/need.ts";
import { FAILURE, SHORT_LEASE, TAKEOVER } from "../harness/operations/plan/needs.ts";

const PHASE = "claimed";
const HOLDER_REPLICA = 0;
/**
 * The old holder is delayed this much longer than the lease, so that the other attempt has finished before it fails.
 */
const BEYOND_LEASE_MS = 1_000;
/**
 * The delay of the processor's response to the retry that takes over the key. It is below the timeout of most services.
 */
const CALL_MS = 400;
/** How long after its lease the old holder fails. This falls in the middle of the retry's processor call. */
const IN_CALL_MS = TAKEOVER_MS + CALL_MS / 2;

export default {
  id: "late-failure",
  title: "A request fails after its lease has expired",
  requirement:
    "A request that fails after a retry took over its key changes neither the key record nor the stored response",
  exercises: ["at-most-one-effect", "replay-is-identical", "once-completed-always-completed"],
  yield: 2,
  faulty: true,
  isLong: true,
  needs: [
    FAILURE,
    endpointNeed(
      "a failpoint `claimed`",
      canFailLate,
      "no operation that can fail has the failpoint `claimed` (operations.<name>.failpoints in the target file)",
      "no-failpoints",
    ),
    TAKEOVER,
    SHORT_LEASE,
  ],

  plan(context) {
    const { endpoints, samples } = context;
    const endpoint = needed(endpoints.find(canFailLate));
    const leaseMs = assumedLeaseMs(context.contract);
    const attempts = numbered(samples, attemptAt(context, endpoint.name, "late"));
    return [
      ...underFaults(
        placedAt(PHASE, { fault: "delay", ms: leaseMs + BEYOND_LEASE_MS }, attempts),
        failingHolders(context, attempts),
      ),
      { do: "persist", attempts },
      { do: "send", attempts },
      ...duringCall(forCalls(context), leaseMs),
      { do: "observe" },
    ];
  },
} satisfies Scenario;

function canFailLate({ phases, canFail }: Endpoint): boolean {
  return canFail && phases.includes(PHASE);
}

function failingHolders(context: PlanContext, attempts: readonly AttemptPlan[]): readonly Step[] {
  const failing = attempts.map((attempt): AttemptPlan => ({ ...attempt, condition: "fails" }));
  return [
    { do: "start", attempts: onReplica(HOLDER_REPLICA, failing) },
    ...takeover(context, attempts),
    { do: "join" },
  ];
}

function duringCall(context: PlanContext, leaseMs: number): readonly Step[] {
  const { endpoints, hasProcessor, samples } = context;
  const endpoint = endpoints.find(
    ({ phases, canFail, isDownstream }) => isDownstream && canFail && phases.includes(PHASE),
  );
  if (endpoint === undefined || !hasProcessor) return [];
  const attempts = numbered(samples, attemptAt(context, endpoint.name, "during-call"));
  return underFaults(
    [
      ...placedAt(PHASE, { fault: "delay", ms: leaseMs + IN_CALL_MS }, attempts),
      ...processorWill({ do: "late", ms: CALL_MS }, attempts),
    ],
    [...failingHolders(context, attempts), { do: "send", attempts }],
  );
}
