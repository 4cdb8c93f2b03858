/**
 * Checks that a response is still replayed shortly before its key expires, and that the key counts as new afterwards.
 * The payment processor must see a new key too. If it keeps keys longer, it would otherwise replay the old charge.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, numbered, onReplica, times } from "../harness/operations/plan/attempts.ts";
import { furtherEndpoints } from "../harness/operations/plan/further-endpoints.ts";
import { keyOf } from "../harness/operations/plan/keys.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { retentionUpTo } from "../harness/operations/plan/needs.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

/** The scenario is skipped if keys are retained for longer than this, because it must wait for them to expire. */
const RETENTION_MS_MAX = 30_000;
const MARGIN_MS = 700;

export default {
  id: "expired-retention",
  title: "The key's retention expires",
  requirement: "Within retention, a retry gets the stored response; after it, the same key starts a new operation",
  exercises: ["retention-is-kept"],
  isBackground: true,
  needs: [retentionUpTo(RETENTION_MS_MAX)],

  plan(context) {
    const { samples, endpoints, contract, replicas } = context;
    const retentionMs = needed(contract.retentionMs);
    const charging = endpoints.find(({ isDownstream }) => isDownstream) ?? endpoints[0];
    const many = (operation: string): readonly AttemptPlan[] => [
      ...numbered(samples * 2, attemptAt(context, endpoints[0].name, operation)).map((attempt, index) =>
        index % 2 === 1 ? { ...attempt, endpoint: charging.name } : attempt,
      ),
      ...furtherEndpoints(context, endpoints[0], charging).map(({ name }) =>
        attemptAt(context, name, `${name}-${operation}`),
      ),
    ];
    const retried = many("retried");
    // No contract says whether a replay extends retention, so these keys are not used again before it has expired.
    const untouched = many("untouched");
    const reused = untouched.map(
      ({ operation, ...attempt }): AttemptPlan => ({
        ...attempt,
        operation: `${operation}-reused`,
        key: keyOf(operation),
      }),
    );
    // Every replica must have the response, not only the one that gave it.
    const onEachReplica = times(replicas, (number) => onReplica(number - 1, retried)).flat();
    return [
      // Warms up first, because a cold process on a busy machine can use most of a short retention for its first
      // response.
      ...warmUp(context, endpoints[0].name),
      { do: "start", attempts: [...untouched, ...retried] },
      { do: "join" },
      { do: "wait", ms: Math.ceil(retentionMs * 0.6) },
      { do: "send", attempts: onEachReplica },
      // Retry at 90 % of the retention and no later, because a store that counts whole seconds may expire a response up
      // to one second early.
      { do: "wait", ms: Math.ceil(retentionMs * 0.3) },
      { do: "send", attempts: onEachReplica },
      { do: "wait", ms: Math.ceil(retentionMs * 0.1) + MARGIN_MS },
      { do: "send", attempts: reused },
      { do: "send", attempts: reused },
    ];
  },
} satisfies Scenario;
