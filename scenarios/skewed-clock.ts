/**
 * The clock of one replica is wrong by more than a day. A target that takes leases and retention from the database's
 * clock is not affected. A target that uses the replica's clock takes over keys that are held, forgets responses, or
 * holds a key for a day.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, numbered, onReplica, slowly, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { amidSlowRequests } from "../harness/operations/plan/holders.ts";
import { need, needed } from "../harness/operations/plan/need.ts";
import { PAUSE, SHORT_LEASE, SLOW, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { isQuick } from "../harness/operations/plan/quick-run.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const RIGHT_REPLICA = 0;
const WRONG_REPLICA = 1;
const KEYS = 6;
const RACERS_PER_KEY = 4;
const BURSTS = 5;
/** How long to wait for a cleanup job, which may delete keys early if it uses the wrong clock. */
const CLEANUP_MS = 600;

export default {
  id: "skewed-clock",
  title: "One replica's clock is wrong",
  requirement: "A replica whose clock is a day ahead handles leases and key expiry like every other replica",
  exercises: ["at-most-one-effect", "replay-is-identical", "once-completed-always-completed", "every-key-resolves"],
  faulty: true,
  isLong: true,
  needs: [
    SLOW,
    PAUSE,
    need(
      "libfaketime",
      ({ canSkewClock }) => canSkewClock,
      "Idemproof found no libfaketime that the service can load. It gives a process a wrong clock (Debian and Ubuntu: apt-get install faketime)",
      "no-faketime",
    ),
    TWO_REPLICAS,
    SHORT_LEASE,
  ],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const many = (operation: string): readonly AttemptPlan[] =>
      numbered(keysAtOnce(context, KEYS), attemptAt(context, endpoint.name, operation));
    const completed = many("answered-by-right");
    const heldByRight = many("held-by-right");
    const heldByWrong = many("held-by-wrong");
    const frozen = many("frozen-on-wrong");
    const askedElsewhere = [...onReplica(WRONG_REPLICA, heldByRight), ...onReplica(RIGHT_REPLICA, heldByWrong)];
    const steps: readonly Step[] = [
      { do: "send", attempts: onReplica(RIGHT_REPLICA, completed) },
      // Requests in flight on one replica are repeated on the other, in both directions.
      {
        do: "start",
        attempts: [...onReplica(RIGHT_REPLICA, slowly(heldByRight)), ...onReplica(WRONG_REPLICA, slowly(heldByWrong))],
      },
      { do: "wait", ms: Math.ceil(endpoint.slowMs / 3) },
      { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: askedElsewhere },
      { do: "persist", attempts: askedElsewhere },
      { do: "join" },
      { do: "wait", ms: CLEANUP_MS },
      { do: "send", attempts: [...onReplica(WRONG_REPLICA, completed), ...askedElsewhere] },
      ...times(
        isQuick(context) ? 1 : BURSTS,
        (round): Step => ({
          do: "burst",
          barrier: barrierOf(context, round),
          attempts: many(`raced-${round}`).flatMap((attempt) => copies(RACERS_PER_KEY, attempt)),
        }),
      ),
      // Freezes the replica with the wrong clock while it holds keys, because it may have computed their lease expiry
      // from that clock.
      ...amidSlowRequests(frozen, endpoint.slowMs, { fault: "pause-replica", replica: WRONG_REPLICA }, [
        { do: "persist", attempts: onReplica(RIGHT_REPLICA, frozen) },
        { do: "observe" },
      ]),
      { do: "join" },
      { do: "send", attempts: [...onReplica(WRONG_REPLICA, frozen), ...onReplica(RIGHT_REPLICA, frozen)] },
    ];
    return [{ do: "during", fault: { fault: "skewed-clock", replica: WRONG_REPLICA }, steps }, { do: "observe" }];
  },
} satisfies Scenario;
