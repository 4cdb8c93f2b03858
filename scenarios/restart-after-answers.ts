/** Every process of the target ends and starts again. Its earlier answers must not have existed only in its memory. */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered, times } from "../harness/plan/attempts.ts";

const scenario: Scenario = {
  id: "restart-after-answers",
  title: "Every process restarts after the answers",
  requirement: "A retry after a restart gets the answer from before the restart, and executes nothing",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  faulty: true,

  plan({ callers, canKill, endpoints, replicas, samples }) {
    if (!canKill) return { skip: "only a target that the harness starts can be restarted (start)" };
    const attempts = endpoints.flatMap(({ name }) =>
      numbered(samples, { operation: name, endpoint: name, caller: callers[0] }),
    );
    // Some are killed: a process that saves its state only when it is asked to end loses it then.
    const restarts = times(replicas, (number): Step => {
      const fault = number % 2 === 1 ? "kill-replica" : "stop-replica";
      return { do: "during", fault: { fault, replica: number - 1 }, steps: [] };
    });
    return [{ do: "persist", attempts }, ...restarts, { do: "send", attempts }, { do: "observe" }];
  },
};

export default scenario;
