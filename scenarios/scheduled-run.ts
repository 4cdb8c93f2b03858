/** A scheduler starts a run twice, starts one before the last has ended, or starts it again after a crash. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

export default {
  id: "scheduled-run",
  title: "Scheduled run",
  requirement:
    "If a scheduled run comes again, overlaps another, or fails, each item is handled once, and none is left behind",
  exercises: ["each-item-once"],
  needs: [groupNeed("scheduled")],
  plan: (context) => groupSteps("scheduled", context),
} satisfies Scenario;
