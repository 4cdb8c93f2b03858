/** One trial of a search for the highest rate: how long it lasts, when it ends early, and what it shows. */
import type { StepTally } from "../figures/step-tally.ts";
import { isHeld, type LoadThreshold, latencyLimitOf, missedLimit } from "../thresholds.ts";
import type { TrialKind, TrialResult } from "./rate-search.ts";

/**
 * A trial aims at `operations`, and lasts from `leastMs` to `mostMs` for that. At a low rate, it lasts longer to reach
 * `operationsMin`.
 */
const SIZES = {
  rough: { operations: 0, leastMs: 500, mostMs: 500, operationsMin: 12 },
  fine: { operations: 300, leastMs: 1_500, mostMs: 4_000, operationsMin: 40 },
};
/** A step lasts for at least this many times the latency of one operation. */
const LATENCIES_MIN = 6;
const TRIAL_MS_MAX = 20_000;
/** A shorter queue may come from a pause of the machine. */
const QUEUE_MS_MIN = 1_000;
const QUEUE_MIN = 16;

/** `usualMs`: how long one operation takes on the idle service. */
export function steadyMs(usualMs: number): number {
  return Math.min(TRIAL_MS_MAX, LATENCIES_MIN * usualMs);
}

export function trialMs(rate: number, kind: TrialKind, usualMs: number, confirmMs: number): number {
  const { operations, leastMs, mostMs, operationsMin } = SIZES[kind === "rough" ? kind : "fine"];
  const msOf = (count: number): number => (count / rate) * 1000;
  const ms = kind === "confirm" ? confirmMs : Math.min(mostMs, Math.max(leastMs, msOf(operations)));
  return Math.max(ms, Math.min(TRIAL_MS_MAX, msOf(operationsMin)), steadyMs(usualMs));
}

/** With more requests in flight, new ones wait beyond the latency limit. The trial has failed, and ends at once. */
export function inFlightMax(rate: number, usualMs: number, thresholds: readonly LoadThreshold[]): number {
  const waitMs = Math.max(QUEUE_MS_MIN, latencyLimitOf(thresholds) / 1000) + 2 * usualMs;
  return QUEUE_MIN + (rate * waitMs) / 1000;
}

/** A limit of the user may fail far below the service's capacity. Such a trial does not report what was served. */
export function resultOf(step: StepTally, thresholds: readonly LoadThreshold[]): TrialResult {
  const measured = step.measured(step.from);
  if (isHeld(measured, thresholds)) return "held";
  const missed = missedLimit(measured, thresholds);
  return thresholds.some(({ text }) => text === missed) ? "failed" : { servedRate: step.servedRate };
}
