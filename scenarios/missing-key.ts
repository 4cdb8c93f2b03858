/** Sends requests without an idempotency key to a service that requires one. */

import type { Scenario } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { need } from "../harness/operations/plan/need.ts";

export default {
  id: "missing-key",
  title: "Missing key",
  requirement: "If a key is required, a request without one is refused and has no effect",
  exercises: ["missing-key-is-rejected", "no-effect-without-acceptance"],
  needs: [
    need(
      "a refusal in `contract.key.missing`",
      ({ contract }) => Array.isArray(contract.key.missing),
      "the contract does not require a key (contract.key.missing)",
      "not-promised",
    ),
  ],

  plan({ samples, endpoints, callers }) {
    return endpoints.map(({ name: endpoint }) => ({
      do: "send" as const,
      attempts: times(samples, (sample) => ({
        operation: `${endpoint}-${sample}`,
        endpoint,
        caller: callers[0],
        key: null,
      })),
    }));
  },
} satisfies Scenario;
