/**
 * The simplest retry: after the response, the client sends the request again, to each replica in turn and then many
 * times at once. If the operation has a job, the concurrent retries come after its end, because many queues forget
 * finished jobs. They also come after a new request of every operation, because a fingerprint or a replay may depend on
 * data that other requests change.
 */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { repeatsOf } from "../harness/operations/plan/quick-run.ts";

const RETRIES = 4;
const RETRIES_AT_ONCE = 10;

export default {
  id: "retry-after-answer",
  title: "Retry after the response",
  requirement: "A retry of a completed request gets the stored response: status, body, and promised headers",
  exercises: ["replay-is-identical", "replay-is-marked", "once-completed-always-completed", "effect-matches-answer"],
  yield: 154,

  plan(context) {
    const { endpoints, callers } = context;
    const inTurn = endpoints.flatMap(({ name: endpoint }) =>
      callers.flatMap((caller) =>
        times(repeatsOf(context), (sample) => ({
          do: "send" as const,
          attempts: copies(1 + RETRIES, { operation: `${endpoint}-${caller}-${sample}`, endpoint, caller }),
        })),
      ),
    );
    const [caller] = callers;
    const others = endpoints.map(({ name: endpoint }) => ({ operation: `${endpoint}-between`, endpoint, caller }));
    // Send new requests before the concurrent retries. With a single endpoint, its later samples already serve that
    // purpose.
    const between: readonly Step[] =
      endpoints.length === 1 && inTurn.length > 1 ? [] : [{ do: "send", attempts: others }];
    // Reading a stored response needs no lock, so these retries must not block each other.
    const atOnce = endpoints.map(({ name: endpoint }, index): Step => {
      const attempt = { operation: `${endpoint}-${caller}-1`, endpoint, caller, afterJob: true };
      return {
        do: "burst",
        barrier: barrierOf(context, index),
        mayMiss: true,
        attempts: copies(RETRIES_AT_ONCE, attempt),
      };
    });
    return [...inTurn, ...between, ...atOnce, { do: "observe" }];
  },
} satisfies Scenario;
