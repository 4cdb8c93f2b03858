/**
 * Two operations with their own keys act on one resource, such as two partial refunds of one payment. A provider key that
 * is made from the payment's id alone turns the second refund into a replay of the first.
 */

import type { Scenario, Step } from "../harness/model/run/scenario.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";
import { CALLS } from "../harness/operations/plan/needs.ts";

export default {
  id: "same-resource-new-key",
  title: "A second operation on the same resource",
  requirement: "Two operations on the same resource use different idempotency keys when they call a dependency",
  exercises: ["one-downstream-operation"],
  yield: 5,
  needs: [
    CALLS,
    endpointNeed(
      "`operations.*.setup`, and a second operation on its resource that makes a call with a key",
      ({ secondOperation }) => secondOperation !== undefined,
      "no resource takes a second operation that calls a dependency with a key (dependencies)",
      "no-second-call",
    ),
  ],

  plan: ({ endpoints, callers }) =>
    endpoints.flatMap(({ name: endpoint, secondOperation: payload }): readonly Step[] => {
      if (payload === undefined) return [];
      const first = { operation: `${endpoint}-first`, endpoint, caller: callers[0] };
      const second = { ...first, operation: `${endpoint}-second`, resourceOf: first.operation, payload };
      return [
        { do: "persist", attempts: [first] },
        { do: "send", attempts: [second, first, second] },
      ];
    }),
} satisfies Scenario;
