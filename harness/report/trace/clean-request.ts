/** Finds the steps of a default request without faults. They are the baseline for a failure's trace. */
import { grouped } from "../../core/grouped.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { isSuccess } from "../../model/run/responses.ts";
import type { TracedStep } from "../../model/run/trace.ts";
import { deedsOf, type OtherSteps } from "./deeds.ts";
import { withTies } from "./recorded-steps.ts";
import { belongsTo, type Deed, isLasting, isUnnamed, placeOf } from "./timeline.ts";

/**
 * Returns null if no trial has such a request. A background job's writes may lack the request's marker, so one
 * unattributed write per place is included.
 */
export function cleanDeedsOf(trials: readonly History[], endpoint: string, others: OtherSteps): readonly Deed[] | null {
  const calm = trials
    .filter(({ trace, faults }) => trace !== undefined && !trace.isCut && faults.length === 0)
    .sort((one, other) => one.attemptCount - other.attemptCount);
  for (const trial of calm) {
    const [first, second] = trial.attempts;
    if (first === undefined || first.attempt.endpoint !== endpoint || !isClean(trial, first, second)) continue;
    const deeds = deedsOf(trial, withTies(trial, trial.trace?.steps ?? [], trial.attempts), trial.attempts, others);
    const own = deeds.filter((deed) => deed.step.at >= first.invokedAt && belongsTo(deed, [first]));
    const all = calm.flatMap((one) => deedsOf(one, one.trace?.steps ?? [], one.attempts));
    const unnamed = grouped(all.filter(isUnnamed).filter(isLasting), placeOf);
    return [...own, ...[...unnamed].flatMap(([place, [one]]) => (own.map(placeOf).includes(place) ? [] : one))];
  }
  return null;
}

function isClean(trial: History, first: Recorded, second: Recorded | undefined): boolean {
  const { payload, condition, key, malformed } = first.attempt;
  const isPlain = payload.kind === "original" && condition === null && key !== null && malformed === null;
  return isPlain && isSuccess(trial, first) && (second?.invokedAt ?? Infinity) > first.completedAt;
}

/** Returns a predicate for steps that a fault-free request causes only after its response. */
export function latenessIn(clean: readonly Deed[] | null): (step: TracedStep) => boolean {
  const textOf = (step: TracedStep): string => (step.type === "call" ? step.route : "text" in step ? step.text : "");
  const textsOf = (isOwn: boolean) =>
    new Set(
      clean?.filter((deed) => !isUnnamed(deed) && deed.makers.length > 0 === isOwn).map(({ step }) => textOf(step)),
    );
  const [own, late] = [textsOf(true), textsOf(false)];
  return (step) => late.has(textOf(step)) && !own.has(textOf(step));
}
