/**
 * The processor does not respond, so the target cannot know whether it charged, and holds the key. When the lease
 * expires, the target's reconciler and the clients' retries race for the key.
 *
 * More clients retry later, when the reconciler already holds their keys. If the target has a failpoint there,
 * the reconciler outlives its lease at some of these keys: half still need a query to the processor, and the others only
 * have to be finished. For the last key, the processor has not decided yet when the query arrives.
 */

import type { FaultStep } from "../harness/model/run/fault.ts";
import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, attemptAt, copies, numbered, times } from "../harness/operations/plan/attempts.ts";
import { placedAt, processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { PROCESSOR, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { RECONCILER_MS } from "../harness/operations/plan/reconciler.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

const KEYS = 6;
const RECONCILING = "reconciling";
const RACERS_PER_KEY = 3;
/**
 * The number of retry bursts. They start before the leases expire, and end after the reconciler has checked the keys.
 */
const BURSTS = 4;
const EARLY_MS = 100;
const BETWEEN_BURSTS_MS = 80;
/** The client's timeout for its first response. The target's call to the processor has timed out by then. */
const CLIENT_TIMEOUT_MS = 450;
/** The reconciler is held this much longer than its lease. */
const BEYOND_LEASE_MS = 300;

export default {
  id: "reconciler-against-retry",
  title: "Background recovery races with a retry",
  requirement:
    "If the service's background recovery and client retries compete for an " +
    "unfinished key, the operation is finished once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "one-downstream-operation", "every-key-resolves"],
  isBackground: true,
  isLong: true,
  needs: [PROCESSOR, SHORT_LEASE],

  plan(context) {
    const endpoint = needed(context.endpoints.find(({ isDownstream }) => isDownstream));
    const leaseMs = assumedLeaseMs(context.contract);
    const named = (operation: string): AttemptPlan => attemptAt(context, endpoint.name, operation);
    const raced = numbered(keysAtOnce(context, KEYS), named("raced"));
    const undecided = [named("undecided")];
    const reconcilerIsLate = (phase: string, attempt: AttemptPlan): readonly Step[] =>
      [RECONCILING, phase].every((one) => endpoint.phases.includes(one))
        ? withTwin(attempt).flatMap((one) => outlivedAt(phase, [one], leaseMs))
        : [];
    return [
      ...warmUp(context, endpoint.name),
      ...leftOpen(silences(raced), raced, race(raced, leaseMs)),
      ...reconcilerIsLate("downstream-called", named("to-be-asked")),
      ...reconcilerIsLate("outcome-recorded", named("to-be-finished")),
      ...leftOpen(processorWill({ do: "late", ms: leaseMs + RECONCILER_MS }, undecided), undecided, [
        { do: "wait", ms: leaseMs + RECONCILER_MS - CLIENT_TIMEOUT_MS },
        ...resolved(undecided),
      ]),
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/**
 * The processor charges every second operation. The target cannot tell which, because it gets no response in either
 * case.
 */
function silences(attempts: readonly AttemptPlan[]): readonly FaultStep[] {
  return attempts.flatMap((attempt, index) =>
    processorWill({ do: index % 2 === 0 ? "stall-after" : "stall-before" }, [attempt]),
  );
}

/** The faults leave the operations unfinished, and their clients without a response. */
function leftOpen(
  faults: readonly FaultStep[],
  attempts: readonly AttemptPlan[],
  steps: readonly Step[],
): readonly Step[] {
  return underFaults(faults, [
    { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS, attempts) },
    { do: "join" },
    ...steps,
  ]);
}

/**
 * Delays the reconciler beyond its lease. The handler is made to fail, so that only the reconciler can finish the
 * operation; a waiting handler might query the processor itself. Use one key at a time, because with several only the
 * last key's lease would expire.
 */
function outlivedAt(phase: string, attempts: readonly AttemptPlan[], leaseMs: number): readonly Step[] {
  return underFaults(
    placedAt(RECONCILING, { fault: "delay", ms: leaseMs + BEYOND_LEASE_MS }, attempts),
    leftOpen(placedAt(phase, { fault: "throw" }, attempts), attempts, [{ do: "until-fired" }, ...resolved(attempts)]),
  );
}

function resolved(attempts: readonly AttemptPlan[]): readonly Step[] {
  return [
    { do: "persist", attempts },
    { do: "wait", ms: BEYOND_LEASE_MS },
    { do: "send", attempts },
  ];
}

function race(attempts: readonly AttemptPlan[], leaseMs: number): readonly Step[] {
  const racers = attempts.flatMap((attempt) => copies(RACERS_PER_KEY, attempt));
  return [
    { do: "wait", ms: Math.max(0, leaseMs - CLIENT_TIMEOUT_MS - EARLY_MS) },
    ...times(BURSTS, (): readonly Step[] => [
      { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: racers },
      { do: "wait", ms: BETWEEN_BURSTS_MS },
    ]).flat(),
    ...resolved(attempts),
  ];
}
