/**
 * The first attempt fails, and the client or a proxy sends several retries at once. Each retry finds a key that can be
 * claimed again, and only one may get it. If the handler cannot be made to fail, the database rejects each write in
 * turn, because Idemproof cannot know which write leaves the key behind.
 */

import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, numbered, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { either } from "../harness/operations/plan/need.ts";
import { FAILURE, REFUSABLE_WRITES, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { isQuick } from "../harness/operations/plan/quick-run.ts";
import { refusedInTurn } from "../harness/operations/plan/refused-in-turn.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";

const KEYS = 8;
const ROUNDS = 4;
const QUICK_ROUNDS = 2;
/** Two to four retries come at once. */
const RETRIES = [2, 3, 4] as const;

export default {
  id: "retries-after-failure",
  title: "Several retries at once after a failure",
  requirement:
    "If several retries arrive at once after a failure, only one is executed, and the operation takes effect once",
  exercises: ["at-most-one-effect", "every-key-resolves"],
  yield: 11,
  faulty: true,
  needs: [either(FAILURE, REFUSABLE_WRITES), SHORT_LEASE],

  plan(context) {
    const { endpoints } = context;
    const failing = endpoints.find(({ canFail }) => canFail);
    const rounds = isQuick(context) ? QUICK_ROUNDS : ROUNDS;
    if (failing === undefined) {
      return times(Math.ceil(rounds / 2), (round) =>
        refusedInTurn(
          context,
          endpoints.find(({ writesNothing }) => !writesNothing) ?? endpoints[0],
          (attempts) => retriedAtOnce(context, round, attempts),
          // These clients stop at their success, because `each-write-refused` covers clients that continue.
          { word: `refused in round ${round}`, clientsOf: (attempt) => [{ ...attempt, stopsAtSuccess: true }] },
        ),
      ).flat();
    }
    return times(rounds, (round): readonly Step[] => {
      const attempts = numbered(keysAtOnce(context, KEYS), attemptAt(context, failing.name, `r${round}`));
      const first = attempts.map((attempt): AttemptPlan => ({ ...attempt, condition: "fails" }));
      return [{ do: "start", attempts: first }, { do: "join" }, ...retriedAtOnce(context, round, attempts)];
    }).flat();
  },
} satisfies Scenario;

function retriedAtOnce(context: PlanContext, round: number, attempts: readonly AttemptPlan[]): readonly Step[] {
  const retries = RETRIES[round % RETRIES.length] ?? RETRIES[0];
  return [
    {
      do: "burst",
      barrier: barrierOf(context, round),
      mayMiss: true,
      only: "begun",
      attempts: attempts.flatMap((attempt) => copies(retries, attempt)),
    },
    { do: "persist", attempts, only: "begun" },
  ];
}
