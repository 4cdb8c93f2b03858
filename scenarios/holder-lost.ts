/**
 * The process that holds a key dies in the middle of an operation, and another one stands still there, as during a long
 * garbage collection or when its virtual machine is moved. The claim must end with the lease. If the process that stands
 * still holds a transaction open, the database has to end that, and other keys must not wait for it.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered, onReplica } from "../harness/plan/attempts.ts";
import { placesAt } from "../harness/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/plan/fault-steps.ts";
import { needed } from "../harness/plan/need.ts";
import { failpoint, PAUSE, SHORT_LEASE, TWO_REPLICAS } from "../harness/plan/needs.ts";
import { keysAtOnce } from "../harness/plan/sizes.ts";
import { slowEndpoint } from "../harness/plan/slow-endpoint.ts";

const PHASE = "claimed";
const FAULTY_REPLICA = 0;
const OTHER_REPLICA = 1;
/** Keys of their own, which must not feel that another one is held. */
const UNRELATED = 3;
/** The holder's client hangs up this long after the strike. */
const PATIENCE_MS = 400;

const scenario: Scenario = {
  id: "holder-lost",
  title: "The holder of a key dies or stands still",
  requirement: "A key whose holder is lost is free when its lease has expired, and other keys are served meanwhile",
  exercises: ["every-key-resolves", "unrelated-keys-are-unaffected", "at-most-one-effect"],
  faulty: true,
  isLong: true,
  // Otherwise `expired-lease` freezes a holder.
  isCore: (context) => slowEndpoint(context) === null,
  needs: [failpoint([PHASE]), PAUSE, TWO_REPLICAS, SHORT_LEASE],

  plan(context) {
    const place = needed(placesAt(context, [PHASE])[0]);
    const plain = { endpoint: place.endpoint.name, caller: context.callers[0] };
    const frozen = { ...plain, operation: "frozen" };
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
};

/** The fault strikes the replica when this attempt has claimed its key. */
function fired(
  fault: "kill-replica" | "pause-replica",
  attempt: AttemptPlan,
  meanwhile: readonly Step[],
): readonly Step[] {
  const holder = { ...attempt, replica: FAULTY_REPLICA, abortAfterMs: PATIENCE_MS, patientUntilStruck: true };
  return underFaults(placedAt(PHASE, { fault }, [attempt]), [
    { do: "start", attempts: [holder] },
    { do: "until-struck" },
    ...meanwhile,
  ]);
}

export default scenario;
