/**
 * Sends one calibration request, and waits until the effect queries show its rows. The request is not recorded in the
 * history.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { GroundTruthReading } from "../../../model/run/event.ts";
import { isToldToWait, retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import { placeOf, sendAttempt } from "../sending/send-attempt.ts";
import { hasSuccessStatus } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";

const BETWEEN_READINGS_MS = 50;
const BETWEEN_LIST_READINGS_MS = 500;
/** On this turn, the read of a list also tries pages that the list's response does not announce. */
const GUESSING_TURN = 3;
/** How long to keep retrying. On a busy machine, a target may ask for a retry even of a fault-free request. */
const RESPONSE_WITHIN_MS = 10_000;

export interface Sent {
  readonly attempt: Attempt;
  /** Where the request was sent, for error messages. */
  readonly place: string;
  readonly outcome: Outcome;
  /** The duration of the request, excluding its `setup`. */
  readonly tookMs: number;
}

export async function sendPlain(stage: Stage, builder: AttemptBuilder, plan: AttemptPlan): Promise<Sent> {
  await builder.prepare([plan]);
  const built = builder.build(plan);
  const from = performance.now();
  const outcome = await sendAttempt(stage, built);
  return { attempt: built.attempt, place: placeOf(stage, built), outcome, tookMs: performance.now() - from };
}

/** Retries the request while the target responds with "retry later". Stops early when `isEnough` returns true. */
export async function sendPatiently(
  stage: Stage,
  builder: AttemptBuilder,
  plan: AttemptPlan,
  isEnough: (sent: Sent) => boolean = () => false,
): Promise<Sent> {
  const end = performance.now() + RESPONSE_WITHIN_MS;
  for (;;) {
    const sent = await sendPlain(stage, builder, plan);
    const isOver = isEnough(sent) || performance.now() >= end;
    if (isOver || !isToldToWait(stage.target.contract, sent.outcome)) return sent;
    await sleep(retryAfterMs(sent.outcome), undefined, { signal: stage.signal });
  }
}

export function firstCallerOf({ target }: Stage): string {
  return Object.keys(target.file.callers)[0] ?? "";
}

export function isSuccess({ target }: Stage, { attempt, outcome }: Sent): boolean {
  return hasSuccessStatus(target, attempt.endpoint, outcome);
}

/** Repeats the effect queries until `isThere` accepts the result or the wait times out. Returns the last result. */
export async function readUntil(
  stage: Stage,
  isThere: (groundTruth: GroundTruthReading) => boolean,
  withinMs: number,
): Promise<GroundTruthReading> {
  const { list, lagMs } = stage.groundTruth;
  const end = performance.now() + withinMs + 2 * lagMs;
  if (lagMs > 0) await sleep(lagMs, undefined, { signal: stage.signal });
  for (let turn = 0; ; turn += 1) {
    const groundTruth = await stage.groundTruth.read(
      undefined,
      list && turn === GUESSING_TURN ? "unannounced" : "announced",
    );
    if (isThere(groundTruth) || performance.now() > end) return groundTruth;
    await sleep(list ? BETWEEN_LIST_READINGS_MS : BETWEEN_READINGS_MS, undefined, { signal: stage.signal });
  }
}
