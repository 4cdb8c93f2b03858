/**
 * Different requests compete, as when two guests book the last seat or two withdrawals use the same balance. Neither
 * request is a retry of the other.
 */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

export default {
  id: "race",
  title: "Race for a limited thing",
  requirement: "If different requests compete, they end as some sequence of them would",
  exercises: ["race-ends-as-sequence"],
  needs: [groupNeed("race")],
  plan: (context) => groupSteps("race", context),
} satisfies Scenario;
