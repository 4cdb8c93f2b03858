/**
 * A deployment restarts the replicas one by one, alternating between SIGTERM and SIGKILL. A single replica gets both.
 * Meanwhile clients with many different operations retry until they have their responses.
 */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { atAllEndpoints, slowly, times } from "../harness/operations/plan/attempts.ts";
import { RESTART, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

/** The number of new operations to send during each restart. */
const KEYS_PER_WAVE = 16;
/** How long a replica stays down. */
const AWAY_MS = 100;

export default {
  id: "rolling-restart-under-load",
  title: "Rolling restart under load",
  requirement: "While the replicas restart one by one, every operation gets a final response and takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves", "replay-is-identical"],
  faulty: true,
  isLong: true,
  needs: [RESTART, SHORT_LEASE],

  plan(context) {
    const slow = slowEndpoint(context);
    const restarts = times(Math.max(2, context.replicas), (number): readonly Step[] => {
      const fault = number % 2 === 1 ? ("stop-replica" as const) : ("kill-replica" as const);
      const attempts = atAllEndpoints(context, keysAtOnce(context, KEYS_PER_WAVE), `${fault}-${number}`);
      // If a handler can be made slow, each operation has a second client that requests the delay.
      const slowAttempts = slowly(attempts.filter(({ endpoint }) => endpoint === slow?.name));
      return [
        { do: "start", attempts: [...slowAttempts, ...attempts], until: "final" },
        // Some requests are still running when the replica stops.
        { do: "wait", ms: AWAY_MS },
        {
          do: "during",
          fault: { fault, replica: (number - 1) % context.replicas },
          steps: [{ do: "wait", ms: AWAY_MS }],
        },
        { do: "join" },
        { do: "send", attempts },
      ];
    });
    return [...restarts.flat(), { do: "observe" }];
  },
} satisfies Scenario;
