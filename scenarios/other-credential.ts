/**
 * A client renews its access token between two attempts, or has several. It is the same account, so its retry is the
 * same operation.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { need, needed } from "../harness/operations/plan/need.ts";

export default {
  id: "other-credential",
  title: "Retry with another credential",
  requirement: "A retry with another credential of the same account gets the stored response and is not executed again",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  needs: [
    need(
      "`callers.*.also` or `callers.*.login`",
      ({ credentials }) => Object.keys(credentials).length > 0,
      "the target file names no further credentials of a caller (callers.<name>.also)",
      "one-credential",
    ),
  ],

  plan(context) {
    const { credentials, endpoints, samples } = context;
    const [caller, count] = needed(Object.entries(credentials)[0]);
    return times(samples, (sample): readonly Step[] => {
      const attemptsOf = (operation: string): readonly AttemptPlan[] => {
        const attempt: AttemptPlan = { operation, endpoint: endpoints[0].name, caller };
        return [attempt, ...times(count, (number) => ({ ...attempt, credential: number - 1 }))];
      };
      const racing = attemptsOf(`s${sample}-race`);
      return [
        { do: "send", attempts: [...attemptsOf(`s${sample}`), ...attemptsOf(`s${sample}`)] },
        // The burst may miss, because two tokens cannot race if the new one revokes the old one.
        { do: "burst", barrier: barrierOf(context, sample), mayMiss: true, attempts: racing },
        { do: "send", attempts: racing },
      ];
    }).flat();
  },
} satisfies Scenario;
