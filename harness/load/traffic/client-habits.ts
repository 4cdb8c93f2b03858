/** How the clients of a load repeat their requests, whether they play operations or journeys. */
import type { Random } from "../../core/random.ts";
import { retryAfterMs } from "../../model/run/retry-policy.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { Mix } from "../load-plan.ts";

/** The wait before the first retry. It doubles, and half of it is random. */
const BACKOFF_MS = 200;
/** A client that is told to wait for longer gives up. */
const RETRY_AFTER_MS_MAX = 5_000;

/** What a client sends beside its request and the retries after errors. */
export type Extra = "duplicate" | "retry" | "mismatch" | null;

/** `draw`: from 0 to 100. */
export function extraAt(draw: number, { duplicates, retries, mismatches }: Mix): Extra {
  if (draw < duplicates) return "duplicate";
  if (draw < duplicates + retries) return "retry";
  return draw < duplicates + retries + mismatches ? "mismatch" : null;
}

/** Retries would keep the queue of a recovering service full. A request outside of the figures gets none either. */
export function triesIn(step: StepTally | null, usual: number): number {
  return step === null || step.kind === "recovery" ? 1 : usual;
}

/** After so many tries, of which the last had this outcome. Null: the client gives up. */
export function retryWaitMs(tries: number, outcome: Outcome, random: Random): number | null {
  const backoffMs = BACKOFF_MS * 2 ** (tries - 1) * (1 - random.next() / 2);
  const waitMs = Math.max(backoffMs, retryAfterMs(outcome));
  return waitMs <= RETRY_AFTER_MS_MAX ? waitMs : null;
}
