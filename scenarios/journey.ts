/** The team's own test is recorded. Each request that writes is sent again, on the state that it was made for. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/plan/trials/related.ts";

const scenario: Scenario = {
  id: "journey",
  title: "Journey",
  requirement: "Each recorded request that writes ends as a clean sequence does: after a repeat, a race, and a fault",
  exercises: ["ends-as-clean-sequence"],
  faulty: true,
  usesLinks: true,
  needs: [groupNeed("journey")],
  plan: (context) => groupSteps("journey", context),
};

export default scenario;
