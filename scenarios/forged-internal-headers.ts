/**
 * A client sends the internal headers of the idempotency layer, such as the one that marks replays. It sends them with
 * its first request, and with a retry after the response.
 */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, times } from "../harness/operations/plan/attempts.ts";
import { need } from "../harness/operations/plan/need.ts";
import { repeatsOf } from "../harness/operations/plan/quick-run.ts";

/**
 * Values that idempotency layers commonly use. Retries try them unless the target file gives a value, such as
 * `x-replay: force`.
 */
const USUAL_VALUES = ["true", "false", "1", "0", "force", "bypass", "skip", "refresh", "new"];

export default {
  id: "forged-internal-headers",
  title: "Forged internal headers",
  requirement: "The service ignores its internal idempotency headers when a client sends them",
  exercises: ["internal-markers-are-inert", "acknowledged-effect-exists", "at-most-one-effect"],
  yield: 15,
  needs: [
    need(
      "`contract.internalHeaders`",
      ({ contract }) => contract.internalHeaders.length > 0,
      "the contract names no internal headers",
      "not-promised",
    ),
  ],

  plan(context) {
    const { endpoints } = context;
    const { internalHeaders } = context.contract;
    return times(repeatsOf(context), (sample) =>
      internalHeaders.map((header, index): Step => {
        const plain = attemptAt(context, endpoints[0].name, `s${sample}-header-${index + 1}`);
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
} satisfies Scenario;

function withValues(header: string): readonly string[] {
  return header.includes(":") ? [header] : USUAL_VALUES.map((value) => `${header}: ${value}`);
}
