/**
 * A holder is delayed before its call to the processor and loses its key. When it resumes, the new holder has made the
 * call and is still running. The key is still in progress, and only its holder has changed.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica } from "../harness/operations/plan/attempts.ts";
import { forCalls, hasUnnamedCalls } from "../harness/operations/plan/call-cells.ts";
import { placesAt } from "../harness/operations/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { takeover } from "../harness/operations/plan/holders.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { failpoint, SHORT_LEASE, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { whileReconcilerIsBusy } from "../harness/operations/plan/reconciler.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

const BEFORE_CALL = ["claimed", "intent-recorded"];
const AFTER_CALL = "downstream-called";
const OLD_REPLICA = 0;
/**
 * Delays as multiples of the lease. The old holder resumes during the new lease, and the new holder is delayed for
 * almost all of that lease.
 */
const OLD_DELAY_LEASES = 1.75;
const NEW_DELAY_LEASES = 0.9;

export default {
  id: "zombie-wakes-beside-new-holder",
  title: "A stalled request resumes while its retry is running",
  requirement:
    "A request that lost its key does not call the payment processor, even while the " +
    "retry that took the key is still running",
  exercises: ["no-blind-reexecution", "one-downstream-operation", "at-most-one-effect"],
  faulty: true,
  isLong: true,
  needs: [failpoint(BEFORE_CALL, AFTER_CALL), TWO_REPLICAS, SHORT_LEASE],

  plan(context) {
    const all = placesAt(context, BEFORE_CALL).filter(({ endpoint }) => endpoint.phases.includes(AFTER_CALL));
    const places = hasUnnamedCalls(context) ? all.slice(0, 1) : all;
    const first = needed(places[0]);
    const leaseMs = assumedLeaseMs(context.contract);
    const fired = places.map(({ endpoint: { name }, phase }) => ({
      phase,
      attempts: numbered(
        keysAtOnce(context, forCalls(context).samples, places.length),
        attemptAt(context, name, `${name} ${phase}`),
      ),
    }));
    const attempts = fired.flatMap((one) => one.attempts);
    const delay = (leases: number) => ({ fault: "delay", ms: Math.ceil(leases * leaseMs) }) as const;
    const resumed = underFaults(
      fired.flatMap((one) => placedAt(one.phase, delay(OLD_DELAY_LEASES), one.attempts)),
      [
        { do: "start", attempts: onReplica(OLD_REPLICA, attempts) },
        { do: "until-fired" },
        ...underFaults(placedAt(AFTER_CALL, delay(NEW_DELAY_LEASES), attempts), takeover(context, attempts)),
        { do: "join" },
      ],
    );
    return [
      ...warmUp(context, first.endpoint.name),
      ...whileReconcilerIsBusy(context, first.endpoint, leaseMs, resumed),
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
