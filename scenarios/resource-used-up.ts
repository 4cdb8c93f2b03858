/**
 * The operation uses up what its `setup` made: the last funds, the last item, or an open payment. A service that checks
 * this before it looks up the key refuses the duplicate of an operation that succeeded.
 */
import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { SETUP } from "../harness/operations/plan/needs.ts";

export default {
  id: "resource-used-up",
  title: "The operation uses up its resource",
  requirement:
    "If an operation used up the last funds, stock, or quota, its duplicate gets the stored response and not a refusal",
  exercises: ["refusal-is-true", "at-most-one-effect"],
  yield: 11,
  needs: [SETUP],

  plan(context) {
    const { endpoints, samples, bursts, replicas } = context;
    const size = bursts[1] ?? bursts[0];
    return endpoints
      .filter(({ hasSetup }) => hasSetup)
      .flatMap(({ name: endpoint, slowMs }) =>
        times(samples, (sample): readonly Step[] => {
          const alone = attemptAt(context, endpoint, `${endpoint}-s${sample}`);
          const racing = { ...alone, operation: `${alone.operation}-race` };
          return [
            { do: "send", attempts: copies(1 + replicas, alone) },
            { do: "burst", barrier: barrierOf(context, sample), attempts: copies(size, racing) },
            { do: "persist", attempts: [racing] },
            ...(slowMs !== null && sample === 1 ? inFlight({ ...alone, operation: `${endpoint}-slow` }) : []),
          ];
        }).flat(),
      );
  },
} satisfies Scenario;

/**
 * Sends a duplicate during a slow request. The duplicate finds no completed key, waits for the resource's lock, and
 * then finds the resource used up.
 */
function inFlight(attempt: AttemptPlan): readonly Step[] {
  return [
    { do: "start", attempts: [{ ...attempt, condition: "slow" }] },
    { do: "persist", attempts: [attempt] },
    { do: "join" },
  ];
}
