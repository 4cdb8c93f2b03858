/** Sends the plain requests whose writes are the baseline for all others. */
import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../core/settle-all.ts";
import { isThrottled, isToldToWait, retryAfterMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Sample } from "../../model/run/writes.ts";
import { redactedOutcome } from "../../model/target/secrets.ts";
import type { OperationNames } from "../../probes/tables/operation-names.ts";
import type { SentSample } from "../../probes/tables/traits.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { sendAttempt } from "../sending/send-attempt.ts";
import { isAcknowledged } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import type { TableWatch } from "../tables/table-watch.ts";
import { failureOfJob } from "./plain-job.ts";

/**
 * Three samples that agree are no coincidence. The retry comes first, so that the ids of a log no longer equal those of
 * orders.
 */
const KINDS = ["retried", "once", "once", "once"] as const;
/** For each operation. A job may fail, and a target may ask its client to wait. */
const FAILURES_MAX = 6;
const WAIT_MS_MAX = 2_000;

interface Parts {
  readonly stage: Stage;
  readonly builder: AttemptBuilder;
  readonly names: OperationNames;
}

export async function sendSamples(stage: Stage, watch: TableWatch, names: OperationNames): Promise<void> {
  const { operations, callers, effects } = stage.target.file;
  const parts = { stage, builder: new AttemptBuilder(stage, "footprint"), names };
  const sending = Object.entries(operations).map(async ([endpoint, { setup }]) => {
    const wanted: Sample["kind"][] = [...KINDS, ...(effects || setup ? [] : (["again"] as const))];
    const plans = Array.from({ length: wanted.length + FAILURES_MAX }, (_, index): AttemptPlan => {
      const caller = Object.keys(callers)[index % Object.keys(callers).length] ?? "";
      return { operation: `${endpoint}-${index}`, endpoint, caller, replica: 0 };
    });
    // All setups come first, so that what they write late is less likely to be taken for a part of a footprint.
    await parts.builder.prepare(plans.slice(0, wanted.length));
    for (const plan of plans) {
      const [kind] = wanted;
      if (kind === undefined) return;
      const sent = await send(parts, plan);
      if (sent === null) continue;
      if (kind === "retried") await send(parts, plan);
      if (kind === "again")
        await send(parts, { ...plan, operation: `${plan.operation}-again`, reference: plan.operation });
      await watch.noteSample({ ...sent, kind });
      wanted.shift();
    }
  });
  await settleAll(sending);
}

/** Null: it did not succeed. The scenarios judge that. */
async function send({ stage, builder, names }: Parts, plan: AttemptPlan): Promise<SentSample | null> {
  const { target, secrets, signal } = stage;
  await builder.prepare([plan]);
  const built = builder.build(plan);
  const { attempt } = built;
  const outcome = await sendAttempt(stage, built);
  // As the history has it, so that the rows of samples are tied in the same way as all others.
  const response = redactedOutcome(outcome, secrets, target.file.redact);
  names.note(attempt, null);
  names.note(attempt, response);
  if (isThrottled(outcome) || isToldToWait(target.contract, outcome)) {
    await sleep(Math.min(retryAfterMs(outcome), WAIT_MS_MAX), undefined, { signal });
  }
  if (response.kind !== "responded" || !isAcknowledged(target, attempt, outcome)) return null;
  return (await failureOfJob(stage, attempt, outcome)) === null ? { attempt, response } : null;
}
