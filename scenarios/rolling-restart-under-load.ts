/**
 * A deployment restarts one replica after the other. Every other replica is asked to end, and the rest is killed.
 * A single replica gets both. Meanwhile clients with many different operations retry until they have their answers.
 */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { atAllEndpoints, slowly, times } from "../harness/plan/attempts.ts";
import { RESTART, SHORT_LEASE } from "../harness/plan/needs.ts";
import { keysAtOnce } from "../harness/plan/sizes.ts";
import { slowEndpoint } from "../harness/plan/slow-endpoint.ts";

/** New operations for each replica that restarts. */
const KEYS_PER_WAVE = 16;
/** A replica is away for this long. */
const AWAY_MS = 100;

const scenario: Scenario = {
  id: "rolling-restart-under-load",
  title: "Rolling restart under load",
  requirement: "While one replica after the other restarts, every operation gets its answer and takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves", "replay-is-identical"],
  faulty: true,
  isLong: true,
  needs: [RESTART, SHORT_LEASE],

  plan(context) {
    const slow = slowEndpoint(context);
    const restarts = times(Math.max(2, context.replicas), (number): readonly Step[] => {
      const fault = number % 2 === 1 ? ("stop-replica" as const) : ("kill-replica" as const);
      const attempts = atAllEndpoints(context, keysAtOnce(context, KEYS_PER_WAVE), `${fault}-${number}`);
      // Where a handler can be slow, each operation has a second client that asks for that.
      const slowAttempts = slowly(attempts.filter(({ endpoint }) => endpoint === slow?.name));
      return [
        { do: "start", attempts: [...slowAttempts, ...attempts], until: "final" },
        // Some requests are at work when the replica goes.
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
};

export default scenario;
