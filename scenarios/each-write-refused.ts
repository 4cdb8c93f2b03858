/**
 * The database refuses each write and each commit of an operation in turn, with an error that the target does not retry
 * by itself. The target file does not have to say where transactions begin and end.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { REFUSABLE_WRITES, SHORT_LEASE } from "../harness/plan/needs.ts";
import { refusedInTurn } from "../harness/plan/refused-in-turn.ts";
import { withTwin } from "../harness/plan/stopping-clients.ts";

const scenario: Scenario = {
  id: "each-write-refused",
  title: "The database rejects each write and each commit in turn",
  requirement: "If any write of an operation fails, the effect and the key record either both exist or are both absent",
  exercises: ["atomic-record-and-effect"],
  yield: 9,
  faulty: true,
  isLong: true,
  // Without failpoints, only this reaches the writes between the first and the last one.
  isCore: ({ seesStatements, hasSqlite = false }) => seesStatements || hasSqlite,
  needs: [REFUSABLE_WRITES, SHORT_LEASE],

  /** The twins retry after any response. One endpoint at a time, so that no key outlives its retention. */
  plan(context) {
    return context.endpoints.flatMap((endpoint) => refusedInTurn(context, endpoint, retried, { clientsOf: withTwin }));
  },
};

function retried(attempts: readonly AttemptPlan[]): readonly Step[] {
  return [{ do: "observe" }, { do: "persist", attempts, only: "begun" }, { do: "send", attempts, only: "begun" }];
}

export default scenario;
