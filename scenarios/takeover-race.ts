/**
 * The holders of many keys are gone. When their leases expire, requests for every key arrive at all replicas at the
 * same moment. For each key, one of them may take over.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, copies, numbered, onReplica, times } from "../harness/operations/plan/attempts.ts";
import { placesAt } from "../harness/operations/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { amidSlowRequests } from "../harness/operations/plan/holders.ts";
import { both, either, needed } from "../harness/operations/plan/need.ts";
import { failpoint, RESTART, SHORT_LEASE, SLOW, TAKEOVER, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { isQuick, leavesClaims } from "../harness/operations/plan/quick-run.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const HOLDING = "claimed";
const KEYS = 8;
const RACERS_PER_KEY = 4;
/** The number of retry bursts. They start before the leases expire, and end after the expiry. */
const BURSTS = 4;
const EARLY_MS = 120;
const BETWEEN_BURSTS_MS = 20;
const KILLED_REPLICA = 0;
const OTHER_REPLICA = 1;

export default {
  id: "takeover-race",
  title: "Retries race for an expired lease",
  requirement:
    "If many retries arrive just as a lease expires, one takes over the key, and all of them get its response",
  exercises: ["at-most-one-effect", "single-takeover", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: leavesClaims,
  needs: [TAKEOVER, SHORT_LEASE, either(failpoint([HOLDING]), both(both(SLOW, RESTART), TWO_REPLICAS))],

  plan(context) {
    const leaseMs = assumedLeaseMs(context.contract);
    const caller = context.callers[0];
    const keys = keysAtOnce(context, context.isCoreOnly ? KEYS / 2 : KEYS, RACERS_PER_KEY);
    const endpoints = placesAt(context, [HOLDING]).map(({ endpoint }) => endpoint.name);
    if (endpoints.length > 0) {
      return times(isQuick(context) ? 1 : 2, (round) => {
        const attempts = times(keys, (number) => ({
          operation: `hung-${round}-${number}`,
          endpoint: endpoints[number % endpoints.length] ?? "",
          caller,
        }));
        return hungHolders(attempts, leaseMs);
      }).flat();
    }
    const slow = needed(slowEndpoint(context));
    return killedHolders(numbered(keys, { operation: "killed", endpoint: slow.name, caller }), slow.slowMs, leaseMs);
  },
} satisfies Scenario;

/** The holders claim their keys and then hang. */
function hungHolders(attempts: readonly AttemptPlan[], leaseMs: number): readonly Step[] {
  return underFaults(placedAt(HOLDING, { fault: "hang" }, attempts), [
    { do: "start", attempts: abortedAfter(leaseMs, attempts) },
    { do: "until-fired" },
    ...race(attempts, leaseMs),
    { do: "join" },
  ]);
}

/**
 * Kills the replica that holds the keys. It restarts before the leases expire, so that all replicas take part in the
 * race.
 */
function killedHolders(attempts: readonly AttemptPlan[], slowMs: number, leaseMs: number): readonly Step[] {
  return [
    ...amidSlowRequests(attempts, slowMs, { fault: "kill-replica", replica: KILLED_REPLICA }, [
      // Show now that the keys are held: the other replica tells these requests to wait. Later may be too late,
      // because the restart can outlast the lease.
      { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: onReplica(OTHER_REPLICA, attempts) },
      { do: "join" },
    ]),
    // The restart took an unknown part of the lease. This assumes half of it.
    ...race(attempts, leaseMs / 2),
  ];
}

/** `leftMs` is the time until the leases expire. */
function race(attempts: readonly AttemptPlan[], leftMs: number): readonly Step[] {
  const racers = attempts.flatMap((attempt) => copies(RACERS_PER_KEY, attempt));
  return [
    // These requests get "in progress", which proves that the keys are held.
    { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts },
    { do: "wait", ms: Math.max(0, leftMs - EARLY_MS) },
    ...times(BURSTS, (): readonly Step[] => [
      { do: "burst", barrier: "last-body-byte", attempts: racers },
      { do: "wait", ms: BETWEEN_BURSTS_MS },
    ]).flat(),
    { do: "persist", attempts },
    { do: "send", attempts },
    { do: "observe" },
  ];
}
