/**
 * Copies of a request that cannot succeed arrive at the same moment. Each of them claims the key, fails, and frees it or
 * stores its failure, while the others do the same. Then they all come again.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies, times } from "../harness/plan/attempts.ts";
import { storeProxyOf } from "../harness/plan/bursts.ts";
import { either } from "../harness/plan/need.ts";
import { FAILURE, INVALID } from "../harness/plan/needs.ts";

const ENVIRONMENTS = 10;
/** A round is short, because nothing is executed. */
const ROUNDS_MIN = 2;

const scenario: Scenario = {
  id: "failing-duplicates-at-once",
  title: "Duplicates of a failing request at once",
  requirement:
    "Duplicates of an invalid request are refused, never answered with a server error, and leave nothing behind",
  exercises: ["duplicates-cause-no-server-error", "acknowledged-effect-exists"],
  needs: [either(INVALID, FAILURE)],

  plan(context) {
    const { endpoints, callers, rounds } = context;
    const invalid = endpoints.find(({ hasInvalid }) => hasInvalid);
    const failing = endpoints.find(({ canFail }) => canFail);
    const burst = (round: number, attempt: AttemptPlan): readonly Step[] => [
      { do: "burst", gate: storeProxyOf(context, round), attempts: copies(ENVIRONMENTS, attempt) },
      // Now all of them find the failure at the same moment.
      { do: "burst", gate: storeProxyOf(context, round), attempts: copies(ENVIRONMENTS, attempt), mayMiss: true },
      // The request as it should have been, with a new key.
      {
        do: "send",
        attempts: [{ operation: `${attempt.operation}-corrected`, endpoint: attempt.endpoint, caller: attempt.caller }],
      },
      ...(attempt.condition === "fails" ? [retried(attempt, failing?.isDownstream ?? false)] : []),
    ];
    return times(Math.max(ROUNDS_MIN, Math.ceil(rounds / 5)), (round) => [
      ...(invalid === undefined
        ? []
        : burst(round, {
            operation: `invalid-${round}`,
            endpoint: invalid.name,
            caller: callers[0],
            payload: { kind: "invalid" },
          })),
      ...(failing === undefined
        ? []
        : burst(round, {
            operation: `failing-${round}`,
            endpoint: failing.name,
            caller: callers[0],
            condition: "fails",
          })),
    ]).flat();
  },
};

/**
 * A record that stays unfinished may be free or held, and only a retry shows which. If the failure may have come after a
 * call to the processor, only a retry that succeeds shows what that charge is for.
 */
function retried({ operation, endpoint, caller }: AttemptPlan, isDownstream: boolean): Step {
  return { do: isDownstream ? "persist" : "send", attempts: [{ operation, endpoint, caller }] };
}

export default scenario;
