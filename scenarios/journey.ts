/** Records the user's own test, and replays each request that writes on the state in which it was recorded. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

export default {
  id: "journey",
  title: "Journey",
  requirement: "Each recorded request that writes ends as a clean sequence does: after a repeat, a race, and a fault",
  exercises: ["ends-as-clean-sequence"],
  faulty: true,
  usesLinks: true,
  needs: [groupNeed("journey")],
  plan: (context) => groupSteps("journey", context),
} satisfies Scenario;
