/**
 * Duplicates of a failing request arrive at the same moment. Each claims the key, fails, and releases the key or stores
 * the failure, while the others do the same. Then they are all sent again.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { either } from "../harness/operations/plan/need.ts";
import { FAILURE, INVALID } from "../harness/operations/plan/needs.ts";

const DUPLICATES = 10;
/** The minimum number of rounds. Rounds are cheap, because the failing requests execute nothing. */
const ROUNDS_MIN = 2;

export default {
  id: "failing-duplicates-at-once",
  title: "Concurrent duplicates of a failing request",
  requirement: "Concurrent duplicates of an invalid request are refused without a 5xx and have no effect",
  exercises: ["duplicates-cause-no-server-error", "acknowledged-effect-exists"],
  yield: 3,
  needs: [either(INVALID, FAILURE)],

  plan(context) {
    const { endpoints, rounds } = context;
    const invalid = endpoints.find(({ hasInvalid }) => hasInvalid);
    const failing = endpoints.find(({ canFail }) => canFail);
    const burst = (round: number, attempt: AttemptPlan): readonly Step[] => [
      { do: "burst", barrier: barrierOf(context, round), attempts: copies(DUPLICATES, attempt) },
      // In the second burst, all duplicates find the state that the failure left.
      { do: "burst", barrier: barrierOf(context, round), attempts: copies(DUPLICATES, attempt), mayMiss: true },
      // The corrected request, with a new key.
      {
        do: "send",
        attempts: [{ operation: `${attempt.operation}-corrected`, endpoint: attempt.endpoint, caller: attempt.caller }],
      },
      ...(attempt.condition === "fails" ? [retried(attempt, failing?.isDownstream ?? false)] : []),
    ];
    return times(Math.max(ROUNDS_MIN, Math.ceil(rounds / 5)), (round) => [
      ...(invalid === undefined
        ? []
        : burst(round, { ...attemptAt(context, invalid.name, `invalid-${round}`), payload: { kind: "invalid" } })),
      ...(failing === undefined
        ? []
        : burst(round, { ...attemptAt(context, failing.name, `failing-${round}`), condition: "fails" })),
    ]).flat();
  },
} satisfies Scenario;

/**
 * Retries without the failure, because only a retry shows whether an unfinished key is free or still held. If the
 * processor may have charged, it retries until a final response, because only a success links that charge to an effect.
 */
function retried({ operation, endpoint, caller }: AttemptPlan, isDownstream: boolean): Step {
  return { do: isDownstream ? "persist" : "send", attempts: [{ operation, endpoint, caller }] };
}
