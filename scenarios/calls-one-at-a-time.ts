/**
 * Sends, retries, and races one operation at a time. Every call to a dependency can then be attributed to its
 * operation, even without a marker, key, or id.
 */
import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { CALLS } from "../harness/operations/plan/needs.ts";

export default {
  id: "calls-one-at-a-time",
  title: "Outbound calls, one operation at a time",
  requirement: "A retry or a duplicate makes no second call to a dependency",
  exercises: ["one-downstream-operation"],
  yield: 9,
  // This scenario injects no fault. It sets `faulty` to run in isolation from the requests of other scenarios.
  faulty: true,
  needs: [CALLS],

  plan(context) {
    const { endpoints, samples, replicas, bursts } = context;
    return endpoints
      .filter(({ calls }) => calls !== undefined)
      .flatMap(({ name: endpoint }) =>
        times(samples, (sample): readonly Step[] => {
          const retried = attemptAt(context, endpoint, `${endpoint}-retried-${sample}`);
          const raced = { ...retried, operation: `${endpoint}-raced-${sample}` };
          return [
            { do: "send", attempts: copies(1 + replicas, retried) },
            { do: "burst", barrier: barrierOf(context, sample), attempts: copies(bursts[1] ?? bursts[0], raced) },
            { do: "persist", attempts: [raced] },
          ];
        }).flat(),
      );
  },
} satisfies Scenario;
