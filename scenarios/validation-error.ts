/**
 * An invalid request, its retry, and the corrected request with the same key. The last clients retry until they have a
 * final response. Nothing is in flight, so they must get one.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { numbered, times } from "../harness/operations/plan/attempts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { INVALID } from "../harness/operations/plan/needs.ts";

export default {
  id: "validation-error",
  title: "Validation error, retry, corrected retry",
  requirement:
    "A validation error has no effect and leaves no key locked; the service stores it or " +
    "releases the key, as the contract says",
  exercises: ["error-policy-is-kept", "no-effect-without-acceptance", "every-key-resolves"],
  yield: 20,
  needs: [INVALID],

  plan({ samples, endpoints, callers, contract, direct }) {
    const endpoint = needed(endpoints.find(({ hasInvalid }) => hasInvalid));
    const named = (operation: string): AttemptPlan => ({ operation, endpoint: endpoint.name, caller: callers[0] });
    const asInvalid = (attempt: AttemptPlan): AttemptPlan => ({ ...attempt, payload: { kind: "invalid" } });
    const inTurn = times(samples, (sample): Step => {
      const corrected = named(`s${sample}`);
      const invalid = asInvalid(corrected);
      // Every response to this operation must be a rejection, whether the key is kept or not.
      const neverCorrected: AttemptPlan = { ...invalid, operation: `s${sample}-never-corrected` };
      return {
        do: "send",
        attempts: [invalid, invalid, invalid, corrected, corrected, neverCorrected, neverCorrected],
      };
    });
    const repeated = numbered(samples, named("repeated")).map(asInvalid);
    const corrected = numbered(samples, named("corrected"));
    // An unknown service may refuse the corrected request with 409, which its client would retry until it gives up.
    const mayRetry = !direct || contract.mismatch !== "undocumented";
    return [
      ...inTurn,
      { do: "send", attempts: mayRetry ? [...repeated, ...corrected.map(asInvalid)] : repeated },
      { do: "persist", attempts: mayRetry ? [...repeated, ...corrected] : repeated },
    ];
  },
} satisfies Scenario;
