/**
 * Sends one fault-free request of each operation before any scenario. It must succeed and appear in the effect queries,
 * or no later verdict would be reliable.
 */

import { Failure, gotServerError, messageOf, withGuess } from "../../../core/fail.ts";
import { settleAll } from "../../../core/settle-all.ts";
import type { GroundTruthReading, PlainTotals } from "../../../model/run/event.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { refusalNotes } from "../../../service/run-context.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { compensationHint, failsByDesign } from "./failing-plain.ts";
import { columnsOfJob, foreignColumnNote, foreignColumns } from "./foreign-columns.ts";
import { checkFurtherOperations } from "./further-operations.ts";
import { learnRefusalsOfFile } from "./learn-refusals.ts";
import { checkEffect, checkRecord } from "./plain-ground-truth.ts";
import { failureOfJob } from "./plain-job.ts";
import { isSuccess, readUntil, type Sent, sendPatiently } from "./plain-request.ts";
import { checkEncoding, checkResponse } from "./plain-response.ts";
import { plainTotals } from "./plain-totals.ts";
import { learnSecret } from "./signing-secret.ts";

const SCENARIO = "plain-request";
/** How often to try a fault-free request whose background job fails. */
const JOB_TRIES = 8;
/** How often to try a request that gets a server error. A new replica may fail while it opens its connections. */
const COLD_TRIES = 4;

/** A slow handler must take at least this share of its declared time before it responds. */
const SLOW_SHARE = 0.5;

export interface Found {
  /**
   * True if the target accepts a second request with the same `${operation}` value and a new key. It may also refuse
   * one.
   */
  readonly repeatsReference: boolean;
  /** Notes for the report, such as a plain request that failed while others of the same operation succeeded. */
  readonly notes: readonly string[];
  /** For each operation, the `effects` columns that have the name of a response field but another meaning. */
  readonly foreignColumns: Readonly<Record<string, readonly string[]>>;
  /** For each operation, the amounts that one fault-free request adds to the `totals` query. */
  readonly totals: Readonly<Record<string, PlainTotals>>;
  /** For each operation, the duration of its fastest fault-free request. */
  readonly bestMs: Readonly<Record<string, number>>;
  /** The operations whose background job always fails, as the target file declares. */
  readonly failing?: readonly string[];
}

/** The operations after the first one that accept a used marker under another key. Call it after the calibration. */
export async function furtherRepeaters(stage: Stage, { failing = [] }: Found): Promise<readonly string[]> {
  const { operations, callers } = stage.target.file;
  const further = Object.keys(operations).filter((name, index) => index > 0 && !failing.includes(name));
  if (stage.target.isRelated || further.length === 0 || Object.keys(callers).length < 2) return [];
  const builder = new AttemptBuilder(stage, SCENARIO);
  const accepts = await settleAll(
    further.map((name) => repeatsReference(stage, builder, name, `${name}-marker-again`)),
  );
  return further.filter((_, index) => accepts[index]);
}

export async function checkPlainRequests(stage: Stage): Promise<Found> {
  const builder = new AttemptBuilder(stage, SCENARIO);
  const { operations, callers } = stage.target.file;
  const endpoints = Object.keys(operations);
  const looks = await settleAll(
    endpoints.map((endpoint) => checkOperation(stage, builder, endpoint, Object.keys(callers))),
  );
  const totals = await plainTotals(
    stage,
    looks.flatMap(({ acknowledged }) => acknowledged.map(({ attempt }) => attempt)),
  );
  for (const { acknowledged } of looks) await learnRefusalsOfFile(stage, builder, acknowledged);
  const working = endpoints.filter((_, index) => !looks[index]?.isFailing);
  await settleAll(working.map((endpoint) => checkFurtherOperations(stage, builder, endpoint)));
  const [found] = await settleAll([
    repeatsReference(stage, builder, endpoints[0]),
    ...endpoints.map((endpoint) => checkSlowness(stage, builder, endpoint)),
  ]);
  const byEndpoint = <Value>(valueIn: (look: Look) => Value): Record<string, Value> =>
    Object.fromEntries(looks.map((look, index) => [endpoints[index] ?? "", valueIn(look)]));
  return {
    repeatsReference: found,
    notes: [...looks.flatMap(({ notes }) => notes), ...refusalNotes(stage)],
    foreignColumns: byEndpoint(({ foreign }) => foreign),
    totals,
    failing: endpoints.filter((_, index) => looks[index]?.isFailing),
    bestMs: byEndpoint(({ acknowledged }) => Math.min(...acknowledged.map(({ tookMs }) => tookMs))),
  };
}

/**
 * Sends one plain request as each caller. A single failure does not end the run, because the scenarios will examine it.
 * An operation that fails for every caller cannot be tested.
 */
async function checkOperation(
  stage: Stage,
  builder: AttemptBuilder,
  endpoint: string,
  callers: readonly string[],
): Promise<Look> {
  const failures: Failure[] = [];
  let look: Look = { notes: [], foreign: [], acknowledged: [] };
  for (const caller of callers) {
    try {
      const plan = { operation: `${endpoint}-${caller}`, endpoint, caller };
      const found = await checkPlainRequest(stage, builder, plan);
      look = { ...found, acknowledged: [...look.acknowledged, ...found.acknowledged] };
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== "not-ready" || stage.running.ended() !== null) throw error;
      failures.push(error);
    }
  }
  const [first] = failures;
  if (first === undefined) return look;
  if (failures.length < callers.length) {
    return { ...look, notes: [...look.notes, ...failures.map(({ message }) => message)] };
  }
  // Try again, because the first request may have reached a service that was still starting.
  for (let tries = 1; look.acknowledged.length === 0; tries += 1) {
    const again = { operation: `${endpoint}-again${tries > 1 ? tries : ""}`, endpoint, caller: callers[0] ?? "" };
    look = await checkPlainRequest(stage, builder, again).catch((error: unknown) => {
      const isCold =
        error instanceof Failure && gotServerError(error) && !error.isOfSetup && stage.running.ended() === null;
      if (!isCold || tries === COLD_TRIES) throw error;
      failures.push(error);
      return look;
    });
  }
  // Drop the failure's advice. A later request succeeded, so the target file is correct.
  const whatHappened = withGuess(first).headline;
  const next = failures.length === 1 ? "a second request" : `after ${failures.length} failures, the next request`;
  return { ...look, notes: [`${whatHappened}; ${next} got the expected response`] };
}

/** Checks that a slow handler really is slow. Otherwise the faults that must interrupt it would never fire. */
export async function checkSlowness(stage: Stage, builder: AttemptBuilder, endpoint: string): Promise<void> {
  const { file } = stage.target;
  const { slow } = file.operations[endpoint] ?? {};
  const [caller] = Object.keys(file.callers);
  if (slow === undefined || caller === undefined) return;
  const plan: AttemptPlan = { operation: `${endpoint}-slow`, endpoint, caller, condition: "slow" };
  const takesItsTime = ({ tookMs }: Sent): boolean => tookMs >= slow.ms * SLOW_SHARE;
  const sent = await sendPatiently(stage, builder, plan, takesItsTime);
  if (takesItsTime(sent)) return;
  await checkResponse(stage, `a ${endpoint} with the additions of \`slow\``, sent);
  const took = Math.round(sent.tookMs);
  throw new Failure(
    "not-ready",
    `${file.name}: a ${endpoint} with the additions of \`slow\` got its response after ${took} ms, expected about ${slow.ms} ms: the handler must read the headers in \`slow\` and wait. Otherwise remove \`slow\``,
  );
}

/** Checks whether the first sample request takes effect again when it is sent with a new key. */
async function repeatsReference(
  stage: Stage,
  builder: AttemptBuilder,
  endpoint: string | undefined,
  name = "again",
): Promise<boolean> {
  const { file } = stage.target;
  const operation = file.operations[endpoint ?? ""];
  const [caller] = Object.keys(file.callers);
  if (endpoint === undefined || operation === undefined || caller === undefined) return true;
  if (operation.setup !== undefined) return false;
  const plan: AttemptPlan = { operation: name, reference: `${endpoint}-${caller}`, endpoint, caller };
  const sent = await sendPatiently(stage, builder, plan);
  const { attempt, outcome } = sent;
  // Count a failed or stuck job as a refusal, because the reused `${operation}` value may be the cause.
  if ((await failureOfJob(stage, attempt, outcome).catch(messageOf)) !== null) return false;
  if (!isSuccess(stage, sent)) return false;
  if (file.effects === undefined) return true;
  const isTwice = ({ effects }: GroundTruthReading): boolean =>
    (effects?.filter((effect) => effect.operation === attempt.reference).length ?? 0) > 1;
  return isTwice(await readUntil(stage, isTwice, EFFECT_WITHIN_MS));
}

/** The observations from the fault-free requests of one operation. */
export interface Look {
  readonly notes: readonly string[];
  readonly foreign: readonly string[];
  readonly acknowledged: readonly Sent[];
  /** The request's job fails by design. */
  readonly isFailing?: true;
}

export async function checkPlainRequest(
  stage: Stage,
  builder: AttemptBuilder,
  plan: AttemptPlan,
  tries = 1,
): Promise<Look> {
  const { endpoint, caller } = plan;
  await checkSecret(stage, builder, plan);
  const sent = await sendPatiently(stage, builder, plan);
  const { attempt, outcome } = sent;
  await checkResponse(stage, `a plain ${endpoint} by ${caller}`, sent, endpoint);
  checkEncoding(stage, endpoint, outcome);
  const failure = await failureOfJob(stage, attempt, outcome);
  if (failure !== null) {
    builder.renew([plan]);
    if (tries < JOB_TRIES) return checkPlainRequest(stage, builder, plan, tries + 1);
    if (failsByDesign(stage, endpoint)) {
      const notes = [`each job of ${endpoint} fails by design, so only its refund is tested`];
      return { notes, foreign: [], acknowledged: [sent], isFailing: true };
    }
    throw new Failure(
      "not-ready",
      `${stage.target.file.name}: the jobs of ${tries} plain requests of ${endpoint} failed (${failure}), expected one that takes effect: check \`request\` and \`callers\` in the target file${compensationHint(stage, endpoint, true)}`,
      { service: { at: "request" } },
    );
  }
  const effect = await checkEffect(stage, endpoint, attempt.reference);
  const keyNotes = await checkRecord(stage, endpoint, attempt.key);
  const isMapped = stage.target.file.operations[endpoint]?.answer !== undefined;
  if (effect === null || isMapped || outcome.kind !== "responded")
    return { notes: keyNotes, foreign: [], acknowledged: [sent] };
  if (stage.target.file.operations[endpoint]?.pending !== undefined) {
    return { notes: keyNotes, foreign: columnsOfJob(effect, attempt), acknowledged: [sent] };
  }
  const foreign = foreignColumns(effect, outcome.body.text);
  return {
    notes: [...keyNotes, ...(foreign.length === 0 ? [] : [foreignColumnNote(endpoint, foreign, effect)])],
    foreign,
    acknowledged: [sent],
  };
}

async function checkSecret(stage: Stage, builder: AttemptBuilder, plan: AttemptPlan): Promise<void> {
  const operation = stage.target.file.operations[plan.endpoint];
  if (operation?.sign === undefined) return;
  const signed = { ...plan, operation: `${plan.operation}-signed` };
  await learnSecret(operation.sign, async () => {
    builder.renew([signed]);
    return isSuccess(stage, await sendPatiently(stage, builder, signed));
  });
}
