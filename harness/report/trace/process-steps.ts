/** The statements that a replica sends by itself, such as those of a worker within it. They name no request. */
import { grouped } from "../../core/grouped.ts";
import type { History } from "../../model/run/history.ts";
import type { TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { deedsOf, isWork } from "./deeds.ts";
import { type Deed, isStatement, isUnnamed } from "./timeline.ts";

/** Says whether such a statement also ran while no request was at work there, and nothing shows that requests send it. */
export function processStepsIn(shown: History, trials: readonly History[]): (step: TracedStep) => boolean {
  const own = statementsIn(shown);
  const ofTrials = trials.map(statementsIn);
  const shapes = grouped([...own, ...ofTrials.flat()], ({ step }) => shapeOf(step));
  // A busy worker overlaps several requests. A trial without faults shows what runs outside of them.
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

/** What came before the first request belongs to its setup. */
function statementsIn(history: History): readonly Deed<TracedStatement>[] {
  const from = history.attempts[0]?.invokedAt ?? Infinity;
  return deedsOf(history, history.trace?.steps ?? [], history.attempts)
    .filter(isStatement)
    .filter(({ step }) => isWork(step) && step.at >= from);
}

/** A list of values may have any length. */
function shapeOf({ text }: TracedStatement): string {
  return text.replace(/(\$\d+|\?)(, ?(\$\d+|\?))*/g, "?");
}
