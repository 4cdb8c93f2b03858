/** The store of the keys fails over to a replica that is behind. Completed operations must not be executed again. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { need } from "../harness/operations/plan/need.ts";
import { failoverSteps, needsEffectsElsewhere } from "../harness/operations/plan/store-fault.ts";

export default {
  id: "store-fails-over",
  title: "The key store fails over to its replica",
  requirement: "After a failover of the store, a retry gets the first response and is not executed again",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,
  needs: [
    need(
      "`${redis}`",
      ({ canEvict }) => canEvict,
      "the service uses no ${redis} that Idemproof started and may configure, so no failover is possible",
      "no-redis",
    ),
    need(
      "Redis 7 or Valkey on `PATH`",
      ({ canFailOver }) => canFailOver,
      "a failover needs a ${redis} that Idemproof starts with redis-server 7 or newer, or valkey-server, on PATH",
      "no-failover",
    ),
    needsEffectsElsewhere,
  ],

  plan(context) {
    return failoverSteps(context, { fault: "store-fails-over" });
  },
} satisfies Scenario;
