/** Keys that the target has to refuse: empty, too long, or with characters that the contract does not allow. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { malformedKeys } from "../harness/model/target/malformed-key.ts";
import { attemptAt } from "../harness/operations/plan/attempts.ts";
import { UNIQUE } from "../harness/operations/plan/keys.ts";
import { need } from "../harness/operations/plan/need.ts";

export default {
  id: "malformed-keys",
  title: "Malformed keys",
  requirement:
    "A request with a malformed key is refused and has no effect; the service does " +
    "not truncate, clean, or ignore the key",
  exercises: ["malformed-key-is-rejected", "no-effect-without-acceptance"],
  needs: [
    need(
      "`contract.key.malformed`",
      ({ contract }) => contract.key.malformed !== "undocumented",
      "the contract does not document malformed keys (contract.key.malformed)",
      "not-promised",
    ),
  ],

  plan(context) {
    const { endpoints } = context;
    const attempts = malformedKeys(context.contract, `k-${UNIQUE}`).map(
      ({ malformed, key }): AttemptPlan => ({ ...attemptAt(context, endpoints[0].name, malformed), key, malformed }),
    );
    return [{ do: "send", attempts: [...attempts, ...attempts] }];
  },
} satisfies Scenario;
