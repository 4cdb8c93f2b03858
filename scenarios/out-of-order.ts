/**
 * Nothing keeps messages in their order: a message that failed comes after later ones, and several senders overtake each other. A
 * receiver that remembers only the newest message takes an older one for a duplicate.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered } from "../harness/plan/attempts.ts";
import { DELIVERIES } from "../harness/plan/needs.ts";

const MESSAGES = 4;
/** Between the times at which two messages were signed. */
const APART_MS = 10_000;

const scenario: Scenario = {
  id: "out-of-order",
  title: "Messages out of order",
  requirement: "If an older message arrives after newer ones, each message still takes effect once",
  exercises: ["consumed-once", "acknowledged-message-has-its-effect"],
  yield: 20,
  needs: [DELIVERIES],

  plan({ endpoints, callers }) {
    const receiving = endpoints.filter(({ delivery }) => delivery !== null);
    return receiving.flatMap(({ name: endpoint }): readonly Step[] => {
      const messages = numbered(MESSAGES, { operation: endpoint, endpoint, caller: callers[0] });
      const newestFirst = messages.map((one, index): AttemptPlan => ({ ...one, signedMsAgo: index * APART_MS }));
      return [{ do: "send", attempts: [...newestFirst, ...newestFirst.toReversed()] }, { do: "observe" }];
    });
  },
};

export default scenario;
