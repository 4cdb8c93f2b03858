/**
 * The holder of a key is frozen and outlives its lease. Duplicates arrive during the lease, and again after it has
 * expired: one of them takes over the key. Then the old holder resumes as a zombie, unaware that it has lost the key.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { LAST_STATEMENTS_MS } from "../harness/model/run/tolerances.ts";
import { attemptAt, copies, numbered, onReplica, times } from "../harness/operations/plan/attempts.ts";
import { furtherSlowGroups } from "../harness/operations/plan/further-endpoints.ts";
import { amidSlowRequests } from "../harness/operations/plan/holders.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { PAUSE, SHORT_LEASE, SLOW, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

const PAUSED_REPLICA = 0;
const OTHER_REPLICA = 1;
/** The number of keys that share one pause, because each pause lasts a whole lease. */
const KEYS_PER_PAUSE = 8;
/**
 * The number of concurrent duplicates per key. On a busy machine, more would make the scenario outlast a short
 * retention.
 */
const RACERS_PER_KEY = 3;
/** How long to wait for the resumed old holder (the zombie) to finish its remaining work. */
const AFTERMATH_MS = 400;

export default {
  id: "expired-lease",
  title: "A paused request outlives its lease",
  requirement:
    "When a lease expires, one request takes over the key, and the paused request " +
    "cannot finish its work when it resumes",
  exercises: [
    "single-takeover",
    "zombie-is-fenced",
    "every-key-resolves",
    "at-most-one-effect",
    "unrelated-keys-are-unaffected",
  ],
  yield: 10,
  faulty: true,
  needs: [SLOW, PAUSE, TWO_REPLICAS, SHORT_LEASE],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const pauses = Math.max(1, Math.floor(context.samples / 2));
    const size = keysAtOnce(context, KEYS_PER_PAUSE);
    const keysOf = (operation: string) => numbered(size, attemptAt(context, endpoint.name, operation));
    const groups = [
      ...times(pauses, (pause) => ({ attempts: keysOf(`p${pause}-held`), slowMs: endpoint.slowMs })),
      ...furtherSlowGroups(context, endpoint, size),
    ];
    return [
      ...warmUp(context, endpoint.name),
      ...groups.flatMap(({ attempts, slowMs }, index) =>
        onePause(context, attempts, keysOf(`p${index + 1}-unrelated`), slowMs),
      ),
    ];
  },
} satisfies Scenario;

function onePause(
  context: PlanContext,
  held: readonly AttemptPlan[],
  unrelated: readonly AttemptPlan[],
  slowMs: number,
): readonly Step[] {
  const leaseMs = assumedLeaseMs(context.contract);
  const elsewhere = onReplica(OTHER_REPLICA, held);
  const racers = elsewhere.flatMap((attempt) => copies(RACERS_PER_KEY, attempt));
  return [
    ...amidSlowRequests(held, slowMs, { fault: "pause-replica", replica: PAUSED_REPLICA }, [
      // These get "in progress", which proves that the frozen holder still has the keys.
      {
        do: "burst",
        barrier: "last-body-byte",
        mayMiss: true,
        ...(!context.holdsDuplicates && { meetsHolders: true }),
        attempts: elsewhere,
      },
      { do: "send", attempts: onReplica(OTHER_REPLICA, unrelated) },
      { do: "wait", ms: leaseMs + LAST_STATEMENTS_MS, sinceFault: true },
      { do: "burst", barrier: "last-body-byte", attempts: racers },
      { do: "persist", attempts: elsewhere },
      { do: "observe" },
    ]),
    { do: "join" },
    { do: "wait", ms: AFTERMATH_MS },
    { do: "send", attempts: [...held, ...elsewhere] },
    { do: "observe" },
  ];
}
