/**
 * A deployment changes the fingerprint algorithm one replica at a time, and is then rolled back. So two attempts of one
 * client can meet different algorithms. Some keys are completed by then. Others are in flight, left by a frozen holder,
 * or held because the processor does not respond. The target must still see that the requests are the same.
 */

import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, attemptAt, numbered, onReplica, slowly, started } from "../harness/operations/plan/attempts.ts";
import { forCalls } from "../harness/operations/plan/call-cells.ts";
import { processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { amidSlowRequests } from "../harness/operations/plan/holders.ts";
import { withOtherPayload } from "../harness/operations/plan/keys.ts";
import { need, needed } from "../harness/operations/plan/need.ts";
import { SHORT_LEASE, SLOW, TWO_REPLICAS } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

/** The replica that is deployed first, and the one that is deployed later. */
const FIRST = 1;
const LATER = 0;
const KEYS = 4;
/** The client's timeout for a request that waits for the processor. */
const CLIENT_TIMEOUT_MS = 450;

export default {
  id: "changed-fingerprint-algorithm",
  title: "A new fingerprint algorithm between two retries",
  requirement:
    "After a deployment changes the fingerprint algorithm, a retry still counts as the same " +
    "request and a different payload does not",
  exercises: [
    "replay-is-identical",
    "once-completed-always-completed",
    "no-replay-across-mismatch",
    "every-key-resolves",
  ],
  yield: 4,
  faulty: true,
  isLong: true,
  needs: [
    need(
      "`start.redeploy`",
      ({ canRedeploy }) => canRedeploy,
      "the target file describes no version with another fingerprint algorithm (start.redeploy)",
      "no-redeploy",
    ),
    SLOW,
    TWO_REPLICAS,
    SHORT_LEASE,
  ],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const many = (operation: string): readonly AttemptPlan[] =>
      numbered(keysAtOnce(context, KEYS), attemptAt(context, endpoint.name, operation));
    const otherPayloads = (attempts: readonly AttemptPlan[]): readonly AttemptPlan[] =>
      endpoint.fields.length === 0 ? [] : attempts.map(withOtherPayload);
    // Each group of operations spans only one restart, so that its stored responses do not expire during the test.
    const before = many("before");
    const respondedByNew = many("answered-by-new");
    const respondedByOld = many("answered-by-old");
    const rolledBack = many("rolled-back");
    return [
      { do: "send", attempts: onReplica(LATER, before) },
      {
        do: "during",
        fault: { fault: "redeploy", replica: FIRST },
        steps: [
          {
            do: "send",
            attempts: [...onReplica(FIRST, [...before, ...otherPayloads(before)]), ...onReplica(LATER, before)],
          },
          {
            do: "send",
            attempts: [
              ...onReplica(FIRST, respondedByNew),
              ...onReplica(LATER, [...respondedByNew, ...otherPayloads(respondedByNew)]),
            ],
          },
          ...unfinished(context, many("in-flight"), many("frozen"), endpoint.slowMs),
          { do: "send", attempts: onReplica(LATER, respondedByOld) },
          {
            do: "during",
            fault: { fault: "redeploy", replica: LATER },
            steps: [
              { do: "send", attempts: [...onReplica(LATER, respondedByOld), ...onReplica(FIRST, respondedByOld)] },
              { do: "send", attempts: onReplica(LATER, rolledBack) },
            ],
          },
          { do: "send", attempts: [...onReplica(LATER, rolledBack), ...onReplica(FIRST, rolledBack)] },
        ],
      },
      { do: "observe" },
    ];
  },
} satisfies Scenario;

/** The old version begins these operations, and the new version finishes them or finds them finished. */
function unfinished(
  context: PlanContext,
  inFlight: readonly AttemptPlan[],
  frozen: readonly AttemptPlan[],
  slowMs: number,
): readonly Step[] {
  const held = heldKeys(context);
  return [
    { do: "start", attempts: onReplica(LATER, slowly(inFlight)) },
    { do: "wait", ms: Math.ceil(slowMs / 3) },
    { do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: onReplica(FIRST, inFlight) },
    { do: "persist", attempts: onReplica(FIRST, inFlight) },
    { do: "join" },
    ...underFaults(processorWill({ do: "stall-after" }, held), [
      ...started(onReplica(LATER, abortedAfter(CLIENT_TIMEOUT_MS, held))),
      { do: "join" },
    ]),
    ...(context.canPause ? frozenHolder(frozen, [...frozen, ...held], slowMs) : []),
    ...(held.length > 0 ? [{ do: "persist", attempts: onReplica(FIRST, held) } as const] : []),
    { do: "send", attempts: [...onReplica(LATER, held), ...onReplica(FIRST, inFlight)] },
  ];
}

function heldKeys(context: PlanContext): readonly AttemptPlan[] {
  const { endpoints, hasProcessor } = context;
  const endpoint = endpoints.find(({ isDownstream }) => isDownstream);
  if (endpoint === undefined || !hasProcessor) return [];
  return numbered(keysAtOnce(forCalls(context), KEYS), attemptAt(context, endpoint.name, "held"));
}

function frozenHolder(
  holders: readonly AttemptPlan[],
  elsewhere: readonly AttemptPlan[],
  slowMs: number,
): readonly Step[] {
  return [
    ...amidSlowRequests(holders, slowMs, { fault: "pause-replica", replica: LATER }, [
      { do: "persist", attempts: onReplica(FIRST, elsewhere) },
    ]),
    { do: "join" },
  ];
}
