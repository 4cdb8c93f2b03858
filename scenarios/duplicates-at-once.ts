/** The most important scenario: many duplicates of one request at the same moment, on all replicas. */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";

/**
 * The minimum number of rounds for the largest burst, except in a quick run of all scenarios. That burst finds the most
 * races, but takes as long as all other sizes together, so it gets half the rounds.
 */
const LARGEST_ROUNDS_MIN = 10;
/**
 * Burst settings for the operations after the first. They get fewer bursts because they usually share its idempotency
 * code, but each may still have its own race.
 */
const OTHERS = { size: 10, share: 0.2, roundsMin: 2 };

export default {
  id: "duplicates-at-once",
  title: "Concurrent duplicates",
  requirement:
    "When many identical requests arrive at once, exactly one is executed, and every retry gets its response",
  exercises: [
    "at-most-one-effect",
    "acknowledged-effect-exists",
    "replay-is-identical",
    "once-completed-always-completed",
    "duplicates-cause-no-server-error",
  ],
  yield: 1,

  plan(context) {
    const { rounds, bursts, endpoints } = context;
    const largest = Math.max(...bursts);
    const roundsOfLargest = Math.max(
      context.isCoreOnly ? 1 : Math.min(rounds, LARGEST_ROUNDS_MIN),
      Math.floor(rounds / 2),
    );
    const race = (operation: string, endpoint: string, size: number, round: number): readonly Step[] => {
      const attempt = attemptAt(context, endpoint, operation);
      return [
        { do: "burst", barrier: barrierOf(context, round), attempts: copies(size, attempt) },
        { do: "send", attempts: [attempt, attempt] },
      ];
    };
    const [first, ...others] = endpoints;
    const ofFirst = bursts.flatMap((size) =>
      times(size === largest ? roundsOfLargest : rounds, (round) =>
        race(`of-${size}-r${round}`, first.name, size, round),
      ),
    );
    const ofOthers = others.flatMap(({ name }) =>
      times(Math.max(OTHERS.roundsMin, Math.ceil(rounds * OTHERS.share)), (round) =>
        race(`${name}-r${round}`, name, Math.min(OTHERS.size, largest), round),
      ),
    );
    return [...ofFirst.flat(), ...ofOthers.flat(), { do: "observe" }];
  },
} satisfies Scenario;
