/** The store evicts keys before they expire. Completed operations must not be executed again. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { need } from "../harness/operations/plan/need.ts";
import { needsEffectsElsewhere, storeFaultSteps } from "../harness/operations/plan/store-fault.ts";

export default {
  id: "store-evicts",
  title: "The key store evicts keys early",
  requirement: "After the store has evicted keys, a retry gets the first response and is not executed again",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  yield: 6,
  faulty: true,
  needs: [
    need(
      "`${redis}`",
      ({ canEvict }) => canEvict,
      "the service uses no ${redis} that Idemproof started and may configure, so no keys can be evicted",
      "no-redis",
    ),
    needsEffectsElsewhere,
  ],

  plan(context) {
    return storeFaultSteps(context, { fault: "store-evicts" });
  },
} satisfies Scenario;
