/**
 * The first attempt of a key failed, and its client sends several retries at once, or a proxy does. Each of them finds a
 * key that it may claim again, and only one may get it. Without a way to make the handler fail, the database refuses a
 * write: each write of an operation in turn, since nobody outside knows which one leaves the key behind.
 */

import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies, numbered, times } from "../harness/plan/attempts.ts";
import { storeProxyOf } from "../harness/plan/bursts.ts";
import { either } from "../harness/plan/need.ts";
import { FAILURE, REFUSABLE_WRITES, SHORT_LEASE } from "../harness/plan/needs.ts";
import { isQuick } from "../harness/plan/quick-run.ts";
import { refusedInTurn } from "../harness/plan/refused-in-turn.ts";
import { keysAtOnce } from "../harness/plan/sizes.ts";

const KEYS = 8;
const ROUNDS = 4;
const QUICK_ROUNDS = 2;
/** Two to four retries come at once. */
const RETRIES = [2, 3, 4] as const;

const scenario: Scenario = {
  id: "retries-after-failure",
  title: "Several retries at once after a failure",
  requirement:
    "Of several retries that arrive together after a failure, one executes, and the operation takes effect once",
  exercises: ["at-most-one-effect", "every-key-resolves"],
  faulty: true,
  needs: [either(FAILURE, REFUSABLE_WRITES), SHORT_LEASE],

  plan(context) {
    const { endpoints, callers } = context;
    const failing = endpoints.find(({ canFail }) => canFail);
    const rounds = isQuick(context) ? QUICK_ROUNDS : ROUNDS;
    if (failing === undefined) {
      return times(Math.ceil(rounds / 2), (round) =>
        refusedInTurn(
          context,
          endpoints[0],
          (attempts) => retriedAtOnce(context, round, attempts),
          `refused in round ${round}`,
        ),
      ).flat();
    }
    return times(rounds, (round): readonly Step[] => {
      const attempts = numbered(keysAtOnce(context, KEYS), {
        operation: `r${round}`,
        endpoint: failing.name,
        caller: callers[0],
      });
      const first = attempts.map((attempt): AttemptPlan => ({ ...attempt, condition: "fails" }));
      return [{ do: "start", attempts: first }, { do: "join" }, ...retriedAtOnce(context, round, attempts)];
    }).flat();
  },
};

function retriedAtOnce(context: PlanContext, round: number, attempts: readonly AttemptPlan[]): readonly Step[] {
  const retries = RETRIES[round % RETRIES.length] ?? RETRIES[0];
  return [
    {
      do: "burst",
      gate: storeProxyOf(context, round),
      mayMiss: true,
      only: "begun",
      attempts: attempts.flatMap((attempt) => copies(retries, attempt)),
    },
    { do: "persist", attempts, only: "begun" },
  ];
}

export default scenario;
