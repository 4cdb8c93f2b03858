/** Sends fault-free sample requests. Their database writes are the baseline for all later requests. */
import { setTimeout as sleep } from "node:timers/promises";
import { isThrottled, isToldToWait, retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { isRepeatedByRetries, type Sample, type SampleWrite } from "../../../model/run/writes.ts";
import { isRefusal } from "../../../model/target/known-responses.ts";
import { otherAmountOf } from "../../../model/target/payload.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import type { TargetOperation } from "../../../model/target/target.ts";
import type { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import type { NotedSample } from "../../probes/tables/samples.ts";
import type { SentSample } from "../../probes/tables/traits.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { sendAttempt } from "../sending/send-attempt.ts";
import { isAcknowledged } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import type { TableWatch } from "../tables/table-watch.ts";
import { isError } from "./clean-requests.ts";
import { failureOfJob } from "./plain-job.ts";

/**
 * Three plain samples and two retried ones are enough to rule out a coincidence. A retried sample comes first, so that
 * the ids in a log table no longer equal the ids of orders.
 */
const KINDS = ["retried", "once", "once", "once", "retried"] as const;
const OTHER_REQUESTS = 2;
/** How many samples of each operation may fail. A job may fail, and a target may ask its client to wait. */
const FAILURES_MAX = 6;
const WAIT_MS_MAX = 2_000;

interface Parts {
  readonly stage: Stage;
  readonly builder: AttemptBuilder;
  readonly watch: TableWatch;
  readonly names: OperationNames;
}

/** Sends one request at a time, so that every write during a request can be attributed to it without a marker. */
export async function sendSamples(
  stage: Stage,
  watch: TableWatch,
  names: OperationNames,
  scenario = "footprint",
): Promise<void> {
  const parts = { stage, builder: new AttemptBuilder(stage, scenario), watch, names };
  for (const [endpoint, operation] of Object.entries(stage.target.file.operations)) {
    await sampleOperation(parts, endpoint, operation);
  }
}

async function sampleOperation(parts: Parts, endpoint: string, operation: TargetOperation): Promise<void> {
  const { callers, effects } = parts.stage.target.file;
  const planOf = (index: number): AttemptPlan => {
    const caller = Object.keys(callers)[index % Object.keys(callers).length] ?? "";
    return { operation: `${endpoint}-${index}`, endpoint, caller, replica: 0 };
  };
  const amount = otherAmountOf(operation);
  const wanted: Sample["kind"][] = [...KINDS, ...(effects || operation.setup ? [] : (["again"] as const))];
  const plans = Array.from({ length: wanted.length + FAILURES_MAX }, (_, index) => planOf(index));
  const varied = amount && { ...planOf(plans.length), payload: { kind: "changed", field: amount.field } as const };
  // Run all setups first, so that their late writes are less likely to be mistaken for writes of a sample.
  await parts.builder.prepare([...plans.slice(0, wanted.length), ...(varied ? [varied] : [])]);
  for (const plan of plans) {
    const [kind] = wanted;
    if (kind !== undefined && (await sample(parts, plan, { kind }))) wanted.shift();
  }
  if (varied) await sample(parts, varied, { kind: "varied", factor: amount.factor });
  const samples = await parts.watch.samplesOf(endpoint);
  const isInQuestion = (write: SampleWrite): boolean =>
    !write.traits.includes("request") && isRepeatedByRetries(write, samples);
  if (samples.some(({ writes }) => writes.some(isInQuestion))) await sendOtherRequests(parts, planOf(0));
}

async function sample(parts: Parts, plan: AttemptPlan, what: Pick<NotedSample, "kind" | "factor">): Promise<boolean> {
  await parts.builder.prepare([plan]);
  return parts.watch.sample(async () => {
    const sent = await send(parts, plan);
    if (sent === null) {
      if (what.kind !== "varied") parts.stage.state.hasFailedSample = true;
      return null;
    }
    if (what.kind === "retried") await send(parts, plan, true);
    if (what.kind === "again")
      await send(parts, { ...plan, operation: `${plan.operation}-again`, reference: plan.operation });
    return {
      ...sent,
      ...what,
      setup: JSON.stringify(parts.stage.target.file.operations[sent.attempt.endpoint]?.setup ?? {}),
    };
  });
}

/** Sends GETs to the operation's path. They show what the middleware writes, without running the operation. */
async function sendOtherRequests({ stage, builder, watch }: Parts, plan: AttemptPlan): Promise<void> {
  const { attempt, request, isMessage } = builder.build(plan);
  const [url] = stage.running.urls;
  if (isMessage || url === undefined || request.method === "GET") return;
  const get = { method: "GET", path: request.path, headers: stage.sessions.headersOf(plan.caller), body: "" };
  for (let sent = 0; sent < OTHER_REQUESTS; sent += 1) {
    await watch.sample(async () => {
      const response = await stage.sessions.send(plan.caller, url, get, stage);
      const other = { ...attempt, reference: `${attempt.reference}-other` };
      return response.kind === "responded" ? { attempt: other, response, kind: "other" } : null;
    });
  }
}

/** Returns null if the request did not succeed. The scenarios judge such failures later. */
async function send({ stage, builder, names }: Parts, plan: AttemptPlan, isRetry = false): Promise<SentSample | null> {
  const { target, secrets, signal } = stage;
  const built = builder.build(plan);
  const { attempt } = built;
  const outcome = await sendAttempt(stage, built);
  if (isError(outcome)) stage.state.hasFailedSample = true;
  // Redact the response as the history does, so that rows are matched to samples as they are to other operations.
  const response = redactedOutcome(outcome, secrets, target.file.redact);
  names.note(attempt, null);
  names.note(attempt, response);
  const ids = stage.sessions.follower?.idsOf(attempt.reference);
  names.noteSetup(attempt.reference, ids ?? "");
  if (isThrottled(outcome) || isToldToWait(target.contract, outcome)) {
    await sleep(Math.min(retryAfterMs(outcome), WAIT_MS_MAX), undefined, { signal });
  }
  // Treat a varied sample as the original. Only its amount differs, so its marker still identifies the effect.
  const asPlain = { ...attempt, payload: { kind: "original" } } as const;
  if (response.kind !== "responded" || !isAcknowledged(target, asPlain, outcome)) {
    if (isRetry && isRefusal(outcome)) stage.state.refusesRetries.add(plan.endpoint);
    return null;
  }
  return (await failureOfJob(stage, attempt, outcome)) === null
    ? { attempt, response, ...(ids !== undefined && { ids }) }
    : null;
}
