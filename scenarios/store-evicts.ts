/** The store removes its keys before their time. Answered operations must not be executed again. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { need } from "../harness/plan/need.ts";
import { storeFaultSteps } from "../harness/plan/store-fault.ts";

const scenario: Scenario = {
  id: "store-evicts",
  title: "The store removes keys early",
  requirement: "A retry after the store has removed keys gets the first answer, and executes nothing",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,
  needs: [
    need(
      "`${redis}`",
      ({ canEvict }) => canEvict,
      "the target uses no ${redis} that the lab started, so no keys are evicted",
    ),
  ],

  plan(context) {
    return storeFaultSteps(context, { fault: "store-evicts" });
  },
};

export default scenario;
