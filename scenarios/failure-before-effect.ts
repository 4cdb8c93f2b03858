/**
 * The service fails before anything has happened. A retry should find a free key, and not get the same failure for
 * ever.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, times } from "../harness/operations/plan/attempts.ts";
import { furtherEndpoints } from "../harness/operations/plan/further-endpoints.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { FAILURE } from "../harness/operations/plan/needs.ts";

export default {
  id: "failure-before-effect",
  title: "Failure before any effect",
  requirement: "After a 5xx without any effect, the service stores the error or releases the key, as the contract says",
  exercises: ["error-policy-is-kept", "at-most-one-effect"],
  yield: 40,
  needs: [FAILURE],

  plan(context) {
    const { samples, endpoints } = context;
    const endpoint = needed(endpoints.find(({ canFail }) => canFail));
    const further = furtherEndpoints(context, endpoint).filter(({ canFail }) => canFail);
    const attempts = [...times(samples, () => endpoint), ...further].map(({ name }, index) => {
      const plain = attemptAt(context, name, `s${index + 1}`);
      const failing: AttemptPlan = { ...plain, condition: "fails" };
      return [failing, failing, plain, plain];
    });
    return [{ do: "send", attempts: attempts.flat() }];
  },
} satisfies Scenario;
