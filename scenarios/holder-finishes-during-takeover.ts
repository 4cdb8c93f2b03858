/**
 * A holder has outlived its lease, and a retry has seen that it may take over the key. Before the retry does so, the
 * old holder finishes. So the key record changes between the retry's read and its takeover.
 */

import { assumedLeaseMs } from "../harness/model/run/retry-policy.ts";
import type { Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica } from "../harness/operations/plan/attempts.ts";
import { placesAt } from "../harness/operations/plan/failpoints.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { takeover } from "../harness/operations/plan/holders.ts";
import { failpoint, SHORT_LEASE, TAKEOVER } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";

const HOLDING = "claimed";
const TAKING_OVER = "taking-over";
const OLD_REPLICA = 0;
/**
 * Both delays count from the end of the lease. The old holder resumes while the retry is paused at its takeover, and
 * finishes before the retry continues.
 */
const OLD_GOES_ON_MS = 600;
const NEW_IS_HELD_MS = 900;

export default {
  id: "holder-finishes-during-takeover",
  title: "The first request finishes while a retry takes over its key",
  requirement:
    "If the first request finishes just before a retry takes over its key, the retry gets " +
    "the stored response and is not executed",
  exercises: ["at-most-one-effect", "replay-is-identical", "every-key-resolves"],
  isBackground: true,
  isLong: true,
  needs: [failpoint([TAKING_OVER], HOLDING), TAKEOVER, SHORT_LEASE],

  plan(context) {
    const places = placesAt(context, [TAKING_OVER]).filter(({ endpoint }) => endpoint.phases.includes(HOLDING));
    const leaseMs = assumedLeaseMs(context.contract);
    const attempts = places.flatMap(({ endpoint: { name } }) =>
      numbered(keysAtOnce(context, context.samples, places.length), attemptAt(context, name, name)),
    );
    return [
      ...underFaults(placedAt(HOLDING, { fault: "delay", ms: leaseMs + OLD_GOES_ON_MS }, attempts), [
        { do: "start", attempts: onReplica(OLD_REPLICA, attempts) },
        // Waits until each request has claimed its key, which starts its lease.
        { do: "until-fired" },
        ...underFaults(
          placedAt(TAKING_OVER, { fault: "delay", ms: NEW_IS_HELD_MS }, attempts),
          takeover(context, attempts),
        ),
        { do: "join" },
      ]),
      { do: "send", attempts },
      { do: "observe" },
    ];
  },
} satisfies Scenario;
