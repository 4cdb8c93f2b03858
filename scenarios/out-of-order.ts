/**
 * Messages can arrive out of order, because failed messages are redelivered late and senders run concurrently. A
 * receiver that stores each event's state then overwrites new state with old. The `related` groups test this.
 *
 * With unrelated messages, the scenario can only find a receiver that remembers the newest message and forgets older
 * ones.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { DELIVERIES } from "../harness/operations/plan/needs.ts";
import { groupNeed, groupSteps } from "../harness/operations/plan/trials/related.ts";

const MESSAGES = 4;
/** The interval between the signature timestamps of two messages. */
const APART_MS = 10_000;

export default {
  id: "out-of-order",
  title: "Messages out of order",
  requirement: "If an older message arrives after newer ones, each takes effect once, and the newest state stays",
  exercises: ["consumed-once", "acknowledged-message-has-its-effect", "any-order-same-state"],
  yield: 20,
  needs: [{ ...DELIVERIES, unmet: (context) => (context.groups ? groupNeed("inOrder") : DELIVERIES).unmet(context) }],

  plan(context) {
    const { endpoints, groups } = context;
    if (groups !== undefined) return groupSteps("inOrder", context);
    const receiving = endpoints.filter(({ delivery }) => delivery !== null);
    return receiving.flatMap(({ name: endpoint }): readonly Step[] => {
      const messages = numbered(MESSAGES, attemptAt(context, endpoint, endpoint));
      const newestFirst = messages.map((one, index): AttemptPlan => ({ ...one, signedMsAgo: index * APART_MS }));
      return [{ do: "send", attempts: [...newestFirst, ...newestFirst.toReversed()] }, { do: "observe" }];
    });
  },
} satisfies Scenario;
