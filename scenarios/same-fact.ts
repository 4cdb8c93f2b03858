/**
 * The browser returns from the payment page while the webhook arrives, or two events announce one payment. Each message is
 * new, so no key and no inbox stops the second one.
 */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

export default {
  id: "same-fact",
  title: "Several messages about one fact",
  requirement: "If several messages announce one fact, it takes effect once: in each order, at once, and repeated",
  exercises: ["same-fact-counts-once"],
  needs: [groupNeed("same")],
  plan: (context) => groupSteps("same", context),
} satisfies Scenario;
