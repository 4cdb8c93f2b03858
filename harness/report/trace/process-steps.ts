/** Identifies the statements that a replica sends without a request, such as those of an in-process worker. */
import { grouped } from "../../core/grouped.ts";
import type { History } from "../../model/run/history.ts";
import type { TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { deedsOf, isWork } from "./deeds.ts";
import { type Deed, isStatement, isUnnamed } from "./timeline.ts";

/**
 * Returns a predicate for statements that also ran while the replica handled no request, and that requests are not
 * known to send.
 */
export function processStepsIn(shown: History, trials: readonly History[]): (step: TracedStep) => boolean {
  const own = statementsIn(shown);
  const ofTrials = trials.map(statementsIn);
  const shapes = grouped([...own, ...ofTrials.flat()], ({ step }) => shapeOf(step));
  // A busy worker overlaps several requests, so use fault-free trials to learn which statements run outside requests.
  const outside = new Set(ofTrials.flatMap((deeds, at) => (trials[at]?.faults.length ? [] : deeds.filter(isUnnamed))));
  const isOfJob = (same: readonly Deed<TracedStatement>[]): boolean => same.some((one) => outside.has(one));
  const isOfRequests = (same: readonly Deed<TracedStatement>[]): boolean =>
    same.some(({ makers, names }) => makers.length > 0 && names.length > 0) ||
    (new Set(own.flatMap((one) => (same.includes(one) ? one.makers : []))).size > 1 && !isOfJob(same));
  const unasked = new Set(
    [...shapes].flatMap(([shape, same]) => (same.some(isUnnamed) && !isOfRequests(same) ? shape : [])),
  );
  return (step) => step.type === "statement" && unasked.has(shapeOf(step));
}

/** Skips statements before the first request, because they belong to its setup. */
function statementsIn(history: History): readonly Deed<TracedStatement>[] {
  const from = history.attempts[0]?.invokedAt ?? Infinity;
  return deedsOf(history, history.trace?.steps ?? [], history.attempts)
    .filter(isStatement)
    .filter(({ step }) => isWork(step) && step.at >= from);
}

/** Collapses each list of placeholders to one `?`, because list lengths vary. */
function shapeOf({ text }: TracedStatement): string {
  return text.replace(/(\$\d+|\?)(, ?(\$\d+|\?))*/g, "?");
}
