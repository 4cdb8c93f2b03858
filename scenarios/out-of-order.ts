/**
 * Nothing keeps messages in their order: a message that failed comes after later ones, and several senders overtake each other. A
 * receiver that stores what each event says lets an old state overwrite a new one. The groups of `related` show that.
 *
 * Unrelated messages show less: that a receiver which remembers only the newest message forgets the older ones.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered } from "../harness/plan/attempts.ts";
import { DELIVERIES } from "../harness/plan/needs.ts";
import { groupNeed, groupSteps } from "../harness/plan/trials/related.ts";

const MESSAGES = 4;
/** Between the times at which two messages were signed. */
const APART_MS = 10_000;

const scenario: Scenario = {
  id: "out-of-order",
  title: "Messages out of order",
  requirement: "If an older message arrives after newer ones, each takes effect once, and the newest state stays",
  exercises: ["consumed-once", "acknowledged-message-has-its-effect", "any-order-same-state"],
  yield: 20,
  needs: [{ ...DELIVERIES, unmet: (context) => (context.groups ? groupNeed("inOrder") : DELIVERIES).unmet(context) }],

  plan(context) {
    const { endpoints, callers, groups } = context;
    if (groups !== undefined) return groupSteps("inOrder", context);
    const receiving = endpoints.filter(({ delivery }) => delivery !== null);
    return receiving.flatMap(({ name: endpoint }): readonly Step[] => {
      const messages = numbered(MESSAGES, { operation: endpoint, endpoint, caller: callers[0] });
      const newestFirst = messages.map((one, index): AttemptPlan => ({ ...one, signedMsAgo: index * APART_MS }));
      return [{ do: "send", attempts: [...newestFirst, ...newestFirst.toReversed()] }, { do: "observe" }];
    });
  },
};

export default scenario;
