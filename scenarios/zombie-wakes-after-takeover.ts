/**
 * A key's holder is stopped at a phase, and its replica is paused. The lease expires, and another attempt takes over
 * the key. The old holder then resumes, and its next step must have no effect, whatever the phase. `expired-lease`
 * tests the same for targets without failpoints.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, onReplica } from "../harness/operations/plan/attempts.ts";
import { forCalls } from "../harness/operations/plan/call-cells.ts";
import { type Place, placesAt } from "../harness/operations/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { failpoint, PAUSE, SHORT_LEASE, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { leavesClaims } from "../harness/operations/plan/quick-run.ts";
import { wavesOf } from "../harness/operations/plan/sizes.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";

/**
 * The phases at which a request is frozen: before any work, before and after the processor call, and right before the
 * commit.
 */
const PHASES = ["claimed", "intent-recorded", "downstream-called", "before-commit"];
const FROZEN_REPLICA = 0;
const OTHER_REPLICA = 1;
/**
 * How long the holders are delayed at their phase, in leases. The replica is frozen before that ends, even on a busy
 * machine, and the holders continue soon after it wakes up.
 */
const DELAY_LEASES = 1.5;
/** Time for the last holder to receive its delay before its replica is frozen. */
const TOLD_MS = 80;
const RACERS_PER_KEY = 3;
const AFTERMATH_MS = 400;

export default {
  id: "zombie-wakes-after-takeover",
  title: "A frozen request resumes after its key was taken over",
  requirement: "A request that lost its key while it was frozen runs none of its remaining steps when it resumes",
  exercises: ["zombie-is-fenced", "single-takeover", "at-most-one-effect", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: leavesClaims,
  needs: [failpoint(PHASES), PAUSE, TWO_REPLICAS, SHORT_LEASE],

  plan(context) {
    return wavesOf(placesAt(context, PHASES), forCalls(context).inFlightMax).flatMap((places) =>
      onePause(context, places),
    );
  },
} satisfies Scenario;

function onePause(context: PlanContext, places: readonly Place[]): readonly Step[] {
  const leaseMs = assumedLeaseMs(context.contract);
  const fired = places.flatMap(({ endpoint: { name }, phase }) => {
    const first = attemptAt(context, name, `${name} ${phase}`);
    // Add a twin operation only at the first phase. At later phases, the first holder's locks could block the twin.
    const hasTwin = phase === "claimed" && (forCalls(context).inFlightMax ?? Infinity) >= 2 * places.length;
    return (hasTwin ? withTwin(first) : [first]).map((attempt) => ({ phase, attempt }));
  });
  const attempts = fired.map(({ attempt }) => attempt);
  const elsewhere = onReplica(OTHER_REPLICA, attempts);
  const delay = { fault: "delay", ms: Math.ceil(DELAY_LEASES * leaseMs) } as const;
  return [
    ...underFaults(
      fired.flatMap(({ phase, attempt }) => placedAt(phase, delay, [attempt])),
      [
        { do: "start", attempts: onReplica(FROZEN_REPLICA, attempts) },
        { do: "until-fired" },
        { do: "wait", ms: TOLD_MS },
        {
          do: "during",
          fault: { fault: "pause-replica", replica: FROZEN_REPLICA },
          steps: [
            // These requests get "in progress", which proves that the keys are held.
            { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: elsewhere },
            { do: "wait", ms: leaseMs },
            {
              do: "burst",
              barrier: "last-body-byte",
              attempts: elsewhere.flatMap((attempt) => copies(RACERS_PER_KEY, attempt)),
            },
            { do: "persist", attempts: elsewhere },
            { do: "observe" },
          ],
        },
        { do: "join" },
      ],
    ),
    { do: "wait", ms: AFTERMATH_MS },
    { do: "send", attempts },
    { do: "observe" },
  ];
}
