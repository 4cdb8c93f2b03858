/**
 * The database refuses each write and each commit of an operation in turn, with an error that the target does not retry
 * by itself. The target file does not have to say where transactions begin and end.
 * Statements that take locks also end in a deadlock or a serialization failure, which many targets do retry.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { conflictsAt, readAndRetried } from "../harness/operations/plan/at-statements.ts";
import { either, need } from "../harness/operations/plan/need.ts";
import { REFUSABLE_WRITES, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { refusedInTurn } from "../harness/operations/plan/refused-in-turn.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";

const LOCKING_STATEMENTS = need(
  "`${mysql}` for deadlocks",
  (context) => context.endpoints.some((endpoint) => conflictsAt(context, endpoint).length > 0),
  "the store proxy saw no statement that can end in a deadlock",
);

export default {
  id: "each-write-refused",
  title: "The database rejects each write and each commit in turn",
  requirement:
    "If any write of an operation fails, also in a deadlock or a serialization failure, the effect and the key record either both exist or are both absent",
  exercises: ["atomic-record-and-effect"],
  yield: 9,
  faulty: true,
  isLong: true,
  // Without failpoints, only this scenario reaches the writes between the first and the last.
  isCore: ({ seesStatements, hasSqlite = false }) => seesStatements || hasSqlite,
  needs: [either(REFUSABLE_WRITES, LOCKING_STATEMENTS), SHORT_LEASE],

  /**
   * Each refusal also hits a twin operation that retries even after a success. Endpoints run one at a time, so that no
   * key outlives its retention.
   */
  plan(context) {
    return context.endpoints.flatMap((endpoint) => {
      const also = conflictsAt(context, endpoint);
      // To make time for these conflicts, a quick run drops the twin of the first write, whose refusal leaves the least
      // state behind.
      const isShort = context.isCoreOnly && also.length > 0;
      const clientsOf = (attempt: AttemptPlan, moment = 0) => (isShort && moment === 1 ? [attempt] : withTwin(attempt));
      return refusedInTurn(context, endpoint, readAndRetried, { clientsOf, also });
    });
  },
} satisfies Scenario;
