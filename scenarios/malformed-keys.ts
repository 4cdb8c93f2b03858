/** Keys that the target has to refuse: empty, too long, or with characters that the contract does not allow. */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { UNIQUE } from "../harness/plan/keys.ts";
import { need } from "../harness/plan/need.ts";

const scenario: Scenario = {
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
    const { endpoints, callers } = context;
    const attempts = malformedKeys(context).map(
      ({ malformed, key }): AttemptPlan => ({
        operation: malformed,
        endpoint: endpoints[0].name,
        caller: callers[0],
        key,
        malformed,
      }),
    );
    return [{ do: "send", attempts: [...attempts, ...attempts] }];
  },
};

/**
 * An empty key is left out where a request without a key is executed: many servers cannot tell an empty header from a
 * missing one.
 */
function malformedKeys({ contract }: PlanContext): { malformed: NonNullable<AttemptPlan["malformed"]>; key: string }[] {
  const { maxLength, format, missing } = contract.key;
  const unique = `k-${UNIQUE}`;
  return [
    ...(missing === "executes" ? [] : [{ malformed: "empty" as const, key: "" }]),
    { malformed: "charset", key: format === "uuid" ? unique : `${unique} \u00fcber` },
    ...(maxLength === "undocumented"
      ? []
      : [{ malformed: "too-long" as const, key: unique.padEnd(maxLength + unique.length, "x") }]),
  ];
}

export default scenario;
