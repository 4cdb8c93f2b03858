/**
 * A client sends the headers with which the key layer marks its own answers or gives itself orders: with its first
 * request, and with a retry when the answer is there.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/plan/attempts.ts";
import { need } from "../harness/plan/need.ts";
import { repeatsOf } from "../harness/plan/quick-run.ts";

/** The target file may name a value, such as `x-replay: force`. Without one, a retry tries those that key layers use. */
const USUAL_VALUES = ["true", "false", "1", "0", "force", "bypass", "skip", "refresh", "new"];

const scenario: Scenario = {
  id: "forged-internal-headers",
  title: "Forged internal headers",
  requirement: "Headers that have a meaning inside the key layer have none when a client sends them",
  exercises: ["internal-markers-are-inert", "acknowledged-effect-exists", "at-most-one-effect"],
  needs: [
    need(
      "`contract.internalHeaders`",
      ({ contract }) => contract.internalHeaders.length > 0,
      "the contract names no internal headers",
    ),
  ],

  plan(context) {
    const { endpoints, callers } = context;
    const { internalHeaders } = context.contract;
    return times(repeatsOf(context), (sample) =>
      internalHeaders.map((header, index): Step => {
        const plain: AttemptPlan = {
          operation: `s${sample}-header-${index + 1}`,
          endpoint: endpoints[0].name,
          caller: callers[0],
        };
        const forged: AttemptPlan = { ...plain, forged: [header] };
        const retried: AttemptPlan = { ...plain, operation: `${plain.operation}-retried` };
        return {
          do: "send",
          attempts: [
            ...[forged, forged, plain, retried],
            ...withValues(header).map((one) => ({ ...retried, forged: [one] })),
            retried,
          ],
        };
      }),
    ).flat();
  },
};

function withValues(header: string): readonly string[] {
  return header.includes(":") ? [header] : USUAL_VALUES.map((value) => `${header}: ${value}`);
}

export default scenario;
