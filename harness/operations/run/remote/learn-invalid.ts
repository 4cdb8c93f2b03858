/** Finds a body that the service at `--url` refuses, so that a run can test what a refusal does to its key. */

import { Failure } from "../../../core/fail.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { describe, type Outcome } from "../../../model/target/operation.ts";
import { plainText, variedText } from "../../../model/target/payload.ts";
import { retrySignalOf } from "../../../model/target/retry-signal.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Stage } from "../stage.ts";
import type { Send } from "./experiment.ts";
import { invalidCandidates, operationOf, withBodyText, withOperation } from "./request-fields.ts";

/** Throws a `not-ready` failure if the service does not refuse the body of `--invalid`. */
export async function withInvalid(stage: Stage, target: Target, send: Send): Promise<Target> {
  const operation = operationOf(target);
  for (const [index, invalid] of invalidCandidates(target).entries()) {
    const sent = await send(withBodyText(target, variedText(plainText(operation), invalid)), `invalid-${index + 1}`);
    const status = refusalStatusOf(target, stage.refusals.marked(sent.outcome));
    if (status !== undefined)
      return withOperation(target, { invalid, invalidStatus: [...operation.invalidStatus, { status }] });
    if (operation.invalid !== undefined)
      throw new Failure(
        "not-ready",
        `--invalid: found ${describe(sent.outcome)}, expected a final refusal, such as 400`,
      );
  }
  return target;
}

/** A refusal in the body of a 200 counts as 400. */
function refusalStatusOf({ contract }: Target, outcome: Outcome): number | undefined {
  if (outcome.kind !== "responded" || retrySignalOf(contract, outcome) !== "final") return undefined;
  const status = learnedStatus(outcome);
  if (status < 400 || status >= 500 || status === 401) return undefined;
  return Math.max(outcome.status, 400);
}
