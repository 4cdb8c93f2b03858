/** Restarts every process of the service, to find responses that were stored only in memory. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica, times } from "../harness/operations/plan/attempts.ts";
import { everyPlaceAt } from "../harness/operations/plan/failpoints.ts";
import { RESTART } from "../harness/operations/plan/needs.ts";

export default {
  id: "restart-after-answers",
  title: "Every process restarts after the responses",
  requirement: "After a restart, a retry gets the response from before the restart and is not executed again",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,
  needs: [RESTART],

  plan(context) {
    const { endpoints, replicas, samples } = context;
    // A quick run skips the kill if `fault-after-commit` already kills a replica, because a restart is the slowest step
    // of a run.
    const skipsKill = context.isCoreOnly && replicas > 1 && everyPlaceAt(context, ["committed"]).length > 0;
    const numbers = skipsKill ? [2] : times(replicas, (number) => number);
    // Use at least two clients, so that one stops at its success and one retries after the restart.
    const attemptsOf = (number: number): readonly AttemptPlan[] =>
      endpoints.flatMap(({ name }) =>
        numbered(Math.max(2, Math.ceil(samples / replicas)), attemptAt(context, name, `${name}-${number}`)),
      );
    // The clients retry after each restart: on a busy machine, several restarts can outlast a short retention.
    const restarts = numbers.map((number): readonly Step[] => {
      const attempts = onReplica(number - 1, attemptsOf(number));
      // Kill every second replica, to find services that save their state only on a graceful shutdown.
      const fault = number % 2 === 1 ? "kill-replica" : "stop-replica";
      return [
        { do: "persist", attempts },
        { do: "during", fault: { fault, replica: number - 1 }, steps: [] },
        { do: "send", attempts },
      ];
    });
    return [...restarts.flat(), { do: "send", attempts: numbers.flatMap(attemptsOf) }, { do: "observe" }];
  },
} satisfies Scenario;
