/**
 * Duplicates arrive just as the first request finishes. An idempotency layer may have a race there: it finds no stored
 * response, then gets the lock that was just released, and does not check again. Many keys finish together, so that
 * some duplicate hits that window.
 */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, slowly, times } from "../harness/operations/plan/attempts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { SLOW } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

/** The number of keys per round. With more, the service would be too busy to finish any of them in time. */
const KEYS = 16;
/**
 * One round here replaces this many rounds of an ordinary race. It tests as many keys, and takes only as long as a few
 * of them.
 */
const PLAIN_ROUNDS = 8;
/** Run at least this many rounds, because on a busy machine all duplicates of one round may miss the window. */
const ROUNDS_MIN = 2;
/**
 * How long before the first request can finish the duplicates start. They continue until the last request has finished.
 */
const EARLY_MS = 10;
/** The upper bound of the random offset for each round's duplicates. */
const SHIFT_MS = 5;
const WAVES = 5;
const BETWEEN_WAVES_MS = 20;

export default {
  id: "duplicates-at-completion",
  title: "Duplicates just as the first request finishes",
  requirement:
    'A duplicate that arrives just as the first request finishes gets either "in progress" or the stored response',
  exercises: ["at-most-one-effect", "replay-is-identical", "duplicates-get-a-promised-answer"],
  yield: 1,
  needs: [SLOW],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const { rounds } = context;
    // A quick run uses fewer keys, because the interleaving scenarios find such a race between statements
    // deterministically.
    const keys = keysAtOnce(context, context.isCoreOnly ? KEYS / 2 : KEYS, 1 + WAVES);
    const steps = times(Math.max(ROUNDS_MIN, Math.ceil(rounds / PLAIN_ROUNDS)), (round): readonly Step[] => {
      const attempts = slowly(numbered(keys, attemptAt(context, endpoint.name, `r${round}`)));
      const wave: readonly Step[] = [
        { do: "start", attempts },
        { do: "wait", ms: BETWEEN_WAVES_MS },
      ];
      return [
        { do: "start", attempts },
        { do: "wait", ms: Math.max(0, endpoint.slowMs - EARLY_MS - context.random.below(SHIFT_MS)) },
        ...times(WAVES, () => wave).flat(),
        { do: "join" },
        { do: "send", attempts },
      ];
    });
    return [...steps.flat(), { do: "observe" }];
  },
} satisfies Scenario;
