/** The retry and duplicate behaviour of a load's clients, for both operations and journeys. */
import type { Random } from "../../core/random.ts";
import { retryAfterMs } from "../../model/run/retry-policy.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { Mix } from "../load-plan.ts";

/** The backoff before the first retry. It doubles with each retry, and jitter shortens it by up to half. */
const BACKOFF_MS = 200;
/** A client gives up if `Retry-After` asks for a longer wait than this. */
const RETRY_AFTER_MS_MAX = 5_000;

/** The extra request that a client sends on purpose, in addition to its first request and its retries after errors. */
export type Extra = "duplicate" | "retry" | "mismatch" | null;

/** `draw` is a random number from 0 to 100. */
export function extraAt(draw: number, { duplicates, retries, mismatches }: Mix): Extra {
  if (draw < duplicates) return "duplicate";
  if (draw < duplicates + retries) return "retry";
  return draw < duplicates + retries + mismatches ? "mismatch" : null;
}

/**
 * Allows no retries during recovery, because they would keep the service's queue full. Unmeasured requests get none
 * either.
 */
export function triesIn(step: StepTally | null, usual: number): number {
  return step === null || step.kind === "recovery" ? 1 : usual;
}

/** The wait before the next retry, after `tries` tries that ended with `outcome`. Null if the client gives up. */
export function retryWaitMs(tries: number, outcome: Outcome, random: Random): number | null {
  const backoffMs = BACKOFF_MS * 2 ** (tries - 1) * (1 - random.next() / 2);
  const waitMs = Math.max(backoffMs, retryAfterMs(outcome));
  return waitMs <= RETRY_AFTER_MS_MAX ? waitMs : null;
}
