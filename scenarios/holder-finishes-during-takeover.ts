/**
 * A holder has outlived its lease, and another attempt has seen that it may take the key over. Before it does, the old
 * holder finishes after all. So the key that is about to be taken over has changed since the attempt looked at it.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { Scenario } from "../harness/model/run/scenario.ts";
import { numbered, onReplica, otherReplica } from "../harness/plan/attempts.ts";
import { placesAt } from "../harness/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/plan/fault-steps.ts";
import { failpoint, SHORT_LEASE, TAKEOVER } from "../harness/plan/needs.ts";
import { keysAtOnce } from "../harness/plan/sizes.ts";

const HOLDING = "claimed";
const TAKING_OVER = "taking-over";
const OLD_REPLICA = 0;
/** The lease has certainly expired this long after its end. */
const TAKEOVER_MS = 100;
/**
 * Counted from the end of the lease: the old holder goes on while the new attempt is held at its takeover, and has
 * finished when the new attempt goes on.
 */
const OLD_GOES_ON_MS = 600;
const NEW_IS_HELD_MS = 900;

const scenario: Scenario = {
  id: "holder-finishes-during-takeover",
  title: "The holder finishes during its takeover",
  requirement:
    "An attempt that is about to take over a key, and finds its operation finished, executes nothing and gets the answer",
  exercises: ["at-most-one-effect", "replay-is-identical", "every-key-resolves"],
  isBackground: true,
  isLong: true,
  needs: [failpoint([TAKING_OVER], HOLDING), TAKEOVER, SHORT_LEASE],

  plan(context) {
    const places = placesAt(context, [TAKING_OVER]).filter(({ endpoint }) => endpoint.phases.includes(HOLDING));
    const leaseMs = assumedLeaseMs(context.contract);
    const attempts = places.flatMap(({ endpoint: { name } }) =>
      numbered(keysAtOnce(context, context.samples, places.length), {
        operation: name,
        endpoint: name,
        caller: context.callers[0],
      }),
    );
    return [
      ...underFaults(placedAt(HOLDING, { fault: "delay", ms: leaseMs + OLD_GOES_ON_MS }, attempts), [
        { do: "start", attempts: onReplica(OLD_REPLICA, attempts) },
        // From here on the leases run.
        { do: "until-struck" },
        ...underFaults(placedAt(TAKING_OVER, { fault: "delay", ms: NEW_IS_HELD_MS }, attempts), [
          { do: "wait", ms: leaseMs + TAKEOVER_MS },
          { do: "persist", attempts: onReplica(otherReplica(context), attempts) },
        ]),
        { do: "join" },
      ]),
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
};

export default scenario;
