/**
 * The process that holds a key dies in the middle of an operation. Another one freezes there, as in a long garbage
 * collection or a VM migration. The claim must end with the lease. If the frozen process has an open transaction, the
 * database has to end it, and other keys must not wait for it.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered, onReplica } from "../harness/operations/plan/attempts.ts";
import { placesAt } from "../harness/operations/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { failpoint, PAUSE, SHORT_LEASE, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const PHASE = "claimed";
const FAULTY_REPLICA = 0;
const OTHER_REPLICA = 1;
/** The number of unrelated keys, which the held key must not affect. */
const UNRELATED = 3;
/** The holder's client disconnects this long after the fault fires. */
const CLIENT_TIMEOUT_MS = 400;

export default {
  id: "holder-lost",
  title: "The process that holds a key dies or freezes",
  requirement:
    "If the process that holds a key dies or freezes, the key is free after its lease, and other keys work meanwhile",
  exercises: ["every-key-resolves", "unrelated-keys-are-unaffected", "at-most-one-effect"],
  faulty: true,
  isLong: true,
  // A quick run needs this scenario only without a slow endpoint. With one, `expired-lease` already pauses a holder.
  isCore: (context) => slowEndpoint(context) === null,
  needs: [failpoint([PHASE]), PAUSE, TWO_REPLICAS, SHORT_LEASE],

  plan(context) {
    const place = needed(placesAt(context, [PHASE])[0]);
    const plain = { endpoint: place.endpoint.name, caller: context.callers[0] };
    // The paused operation is sent again after its success, to show what its holder did on resuming. The killed
    // operation's client stops at its success.
    const frozen = { ...plain, operation: "frozen", ...(context.canKill && { stopsAtSuccess: false }) };
    const killed = { ...plain, operation: "killed" };
    const unrelated = numbered(keysAtOnce(context, UNRELATED), {
      ...plain,
      operation: "unrelated",
      replica: OTHER_REPLICA,
    });
    return [
      ...(context.canKill ? fired("kill-replica", killed, [{ do: "join" }]) : []),
      ...fired("pause-replica", frozen, [
        { do: "start", attempts: unrelated },
        { do: "persist", attempts: onReplica(OTHER_REPLICA, context.canKill ? [frozen, killed] : [frozen]) },
        { do: "join" },
      ]),
      { do: "send", attempts: [frozen] },
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/** Injects the fault into the replica when this attempt has claimed its key. */
function fired(
  fault: "kill-replica" | "pause-replica",
  attempt: AttemptPlan,
  meanwhile: readonly Step[],
): readonly Step[] {
  const holder = { ...attempt, replica: FAULTY_REPLICA, abortAfterMs: CLIENT_TIMEOUT_MS, waitsUntilFired: true };
  return underFaults(placedAt(PHASE, { fault }, [attempt]), [
    { do: "start", attempts: [holder] },
    { do: "until-fired" },
    ...meanwhile,
  ]);
}
