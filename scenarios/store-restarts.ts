/** The store of the keys is killed and started again. Answered operations must not be executed again. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { need } from "../harness/plan/need.ts";
import { storeFaultSteps } from "../harness/plan/store-fault.ts";

const scenario: Scenario = {
  id: "store-restarts",
  title: "The store restarts",
  requirement: "A retry after a restart of the store gets the answer from before, and executes nothing",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,
  needs: [
    need(
      "`${redis}` or `${mysql}`",
      ({ canRestartStore }) => canRestartStore,
      "the target uses no ${redis} or ${mysql} that the lab started, so none can be restarted",
    ),
  ],

  plan(context) {
    return storeFaultSteps(context, { fault: "store-restarts" });
  },
};

export default scenario;
