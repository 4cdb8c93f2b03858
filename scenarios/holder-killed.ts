/**
 * The process that holds a key is killed at work. No one is left to finish the operation or to release the key. So the
 * key must be free when the lease has expired, and half of the work must not count.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered, onReplica, slowly, times } from "../harness/plan/attempts.ts";
import { hasNoPhaseAfterEffect } from "../harness/plan/core-faults.ts";
import { needed } from "../harness/plan/need.ts";
import { RESTART, SHORT_LEASE, SLOW } from "../harness/plan/needs.ts";
import { keysAtOnce } from "../harness/plan/sizes.ts";
import { slowEndpoint } from "../harness/plan/slow-endpoint.ts";
import { warmUp } from "../harness/plan/warm-up.ts";

const KILLED_REPLICA = 0;
const KEYS_PER_KILL = 6;

const scenario: Scenario = {
  id: "holder-killed",
  title: "The holder of a key is killed",
  requirement: "A key whose holder was killed at work gets a final answer, and its operation takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: hasNoPhaseAfterEffect,
  needs: [SLOW, RESTART, SHORT_LEASE],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const kills = times(Math.ceil(context.samples / 3), (kill) => {
      const plain = { operation: `kill${kill}`, endpoint: endpoint.name, caller: context.callers[0] };
      return oneKill(numbered(keysAtOnce(context, KEYS_PER_KILL), plain), endpoint.slowMs);
    });
    return [...warmUp(context, endpoint.name), ...kills.flat()];
  },
};

function oneKill(attempts: readonly AttemptPlan[], slowMs: number): readonly Step[] {
  return [
    { do: "start", attempts: onReplica(KILLED_REPLICA, slowly(attempts)) },
    { do: "wait", ms: Math.ceil(slowMs / 2) },
    {
      do: "during",
      fault: { fault: "kill-replica", replica: KILLED_REPLICA },
      steps: [{ do: "join" }, { do: "observe" }],
    },
    { do: "persist", attempts },
    { do: "send", attempts },
    { do: "observe" },
  ];
}

export default scenario;
