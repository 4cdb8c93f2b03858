/** A user clicks twice, or opens the page in two tabs. The requests have no key, so only the state of the object can stop the second. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

export default {
  id: "double-click",
  title: "Double click",
  requirement: "If a request about one object comes again, it takes effect once: in a row, at once, and after a fault",
  exercises: ["once-per-object"],
  needs: [groupNeed("once")],
  plan: (context) => groupSteps("once", context),
} satisfies Scenario;
