/** The store of the keys is killed and started again. Completed operations must not be executed again. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { need } from "../harness/operations/plan/need.ts";
import { needsEffectsElsewhere, storeFaultSteps } from "../harness/operations/plan/store-fault.ts";

export default {
  id: "store-restarts",
  title: "The key store restarts",
  requirement: "After a restart of the store, a retry gets the first response and is not executed again",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,
  needs: [
    need(
      "`${redis}` or `${mysql}`",
      ({ canRestartStore }) => canRestartStore,
      "the service uses no ${redis} or ${mysql} that Idemproof started, so none can be restarted",
      "no-store",
    ),
    needsEffectsElsewhere,
  ],

  plan(context) {
    return storeFaultSteps(context, { fault: "store-restarts" });
  },
} satisfies Scenario;
