/**
 * Detects request backlogs. While the wait in a service's queue exceeds the timeout, all requests time out, so no slow
 * response is recorded.
 */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { SLOW_PERIOD_MS } from "../../../../model/run/tolerances.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { likelyEffectCounter } from "../effects/effect-counts.ts";
import { oncePerHistory } from "../once.ts";
import { isTimeout } from "./errors.ts";

/** A chain of timed-out requests that overlap in time, which suggests a backlog. */
export interface TimeoutQueue {
  readonly until: Micros;
  /**
   * The backlog cleared, so it was not a deadlock: it held several operations, and most took effect or each replica
   * soon served a request.
   */
  readonly hasDrained: boolean;
}

/** Maps each attempt that timed out to its backlog. */
export const timeoutQueues = oncePerHistory((history): ReadonlyMap<Recorded, TimeoutQueue> => {
  const runs: { readonly timeouts: Recorded[]; until: Micros }[] = [];
  for (const one of history.attempts.filter(isTimeout).sort((one, other) => one.invokedAt - other.invokedAt)) {
    const open = runs.at(-1);
    if (open === undefined || one.invokedAt > open.until) runs.push({ timeouts: [one], until: one.completedAt });
    else {
      open.timeouts.push(one);
      open.until = Math.max(open.until, one.completedAt);
    }
  }
  return new Map(
    runs.flatMap(({ timeouts, until }) => {
      const queue = { until, hasDrained: hasDrained(history, timeouts, until) };
      return timeouts.map((one) => [one, queue] as const);
    }),
  );
});

function hasDrained(history: History, timeouts: readonly Recorded[], until: Micros): boolean {
  const { environment } = history;
  if (new Set(timeouts.map(({ attempt }) => attempt.operation)).size < 2) return false;
  if (haveTakenEffect(history, timeouts)) return true;
  const isSoonAfter = ({ invokedAt }: Recorded) => invokedAt >= until && invokedAt < until + SLOW_PERIOD_MS * 1000;
  const isServed = ({ outcome }: Recorded) => outcome.kind === "responded" && meantStatus(outcome) < 500;
  const served = environment.flatMap(({ attempts }) => attempts.filter(isSoonAfter).filter(isServed));
  const replicas = new Set(served.map(({ attempt }) => attempt.replica));
  return timeouts.every(({ attempt }) => replicas.has(attempt.replica));
}

/**
 * Whether most timed-out operations took effect. Operations with a timely response do not count, because they do not
 * show that the queue moved.
 */
function haveTakenEffect(history: History, timeouts: readonly Recorded[]): boolean {
  const countOf = likelyEffectCounter(history);
  const references = new Set(timeouts.map(({ attempt }) => attempt.reference));
  const all = references.size;
  for (const { attempt, outcome } of history.attempts)
    if (outcome.kind === "responded") references.delete(attempt.reference);
  return countOf !== null && [...references].filter((one) => countOf(one) > 0).length > all / 2;
}
