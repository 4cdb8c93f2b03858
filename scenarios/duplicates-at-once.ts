/** The most important scenario: many copies of one request at the same moment, on all replicas. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies, times } from "../harness/plan/attempts.ts";
import { gateOf } from "../harness/plan/bursts.ts";

/**
 * A round of the largest burst takes as long as one of all others together, and finds more. So it gets half of the
 * rounds, but no fewer than this, except in a quick run of all scenarios.
 */
const LARGEST_ROUNDS_MIN = 10;

const scenario: Scenario = {
  id: "duplicates-at-once",
  title: "Duplicates at once",
  requirement: "Of many equal requests at the same moment exactly one is executed, and every retry gets its answer",
  exercises: [
    "at-most-one-effect",
    "acknowledged-effect-exists",
    "replay-is-identical",
    "once-completed-always-completed",
    "duplicates-cause-no-server-error",
  ],

  plan(context) {
    const { rounds, bursts, endpoints, callers } = context;
    const largest = Math.max(...bursts);
    const roundsOfLargest = Math.max(
      context.isCoreOnly ? 1 : Math.min(rounds, LARGEST_ROUNDS_MIN),
      Math.ceil(rounds / 2),
    );
    const steps = bursts.flatMap((size) =>
      times(size === largest ? roundsOfLargest : rounds, (round): readonly Step[] => {
        const attempt: AttemptPlan = {
          operation: `of-${size}-r${round}`,
          endpoint: endpoints[0].name,
          caller: callers[0],
        };
        return [
          { do: "burst", gate: gateOf(context, round), attempts: copies(size, attempt) },
          { do: "send", attempts: [attempt, attempt] },
        ];
      }),
    );
    return [...steps.flat(), { do: "observe" }];
  },
};

export default scenario;
