/** Finds the line in the service's source code to show for a failed trial. */
import type { Source } from "../../core/source-line.ts";
import { isJobName } from "../../model/run/timed-job.ts";
import { type Deed, isAt, isCall, isLasting, isStatement, isWrite, placeOf } from "../../report/trace/timeline.ts";
import { ignoredErrorIn } from "./ignored-error.ts";
import type { Repair, Seen } from "./repairs/seen.ts";

/**
 * A race has a line only with a repair, and so has a repeat that is refused but takes effect. The last write shows the
 * harm, but the defect is in some check before it. A timed job always gets a line, because it has no path by which the
 * user could find its code.
 */
export function routeSource(seen: Seen, repair: Repair | undefined): Source | undefined {
  const { route, violation, trial } = seen;
  const isRefusedLate =
    route.disturbance === "repeat" && violation.harm === "twice" && trial.end.responses.at(-1)?.reading === "refusal";
  const mayMislead = (route.disturbance === "race" || isRefusedLate) && !isJobName(route.name);
  const isUnexplained = mayMislead && repair === undefined && !violation.rule;
  // Among several wrong calls, the line belongs to the one that the headline names.
  const worst = route.places.slice(0, 1);
  const places = seen.effects.some((one) => isCall(one) && isAt(one, worst)) ? worst : route.places;
  const shown = { ...seen, route: { ...route, places } };
  return (isUnexplained ? undefined : likelySource(shown, repair)) ?? seen.history.trace?.handler;
}

/**
 * Returns the source line of the statement to fix.
 * If it has none, as when a library sent it, the next most likely statement is used.
 */
export function likelySource(seen: Seen, repair: Repair | undefined): Source | undefined {
  if (seen.violation.rule) {
    // A rule that reads several tables does not show which write is wrong.
    const tables = seen.trial.end.brokenRules?.flatMap(({ table }) => table ?? []) ?? [];
    return seen.deeds.findLast((one) => isLasting(one) && isAt(one, tables))?.step.source;
  }
  const steps = [
    repair?.about,
    repair?.sharedStep,
    ignoredErrorIn(seen)?.step,
    ...likelyDeeds(seen).map(({ step }) => step),
  ];
  const step = steps.find((one) => one?.source);
  // A search finds only some statements, so the next one with a line may be far from the defect.
  return step?.isSearched && repair?.about && step !== repair.about ? undefined : step?.source;
}

function likelyDeeds({ deeds, statements, effects, last, route, history, violation }: Seen): readonly Deed[] {
  const writesOf = (at: number) => deeds.filter((one) => isLasting(one) && one.makers[0] === history.attempts.at(at));
  // Prefer the retry's own repeated writes, because the harm may appear far from its cause,
  // such as in a job that sends mail.
  const places = route.disturbance === "repeat" ? writesOf(0).map(placeOf) : [];
  const repeated = writesOf(-1).filter(
    (one) => places.includes(placeOf(one)) && (isStatement(one) || isAt(one, route.places)),
  );
  const refused = statements.filter(({ step }) => step.hasFailed).map(({ step }) => step.transaction);
  const lost = violation.harm === "twice" ? [] : statements.filter((one) => refused.includes(one.step.transaction));
  return [
    ...repeated,
    ...effects.filter((one) => isAt(one, route.places.slice(0, 1))).reverse(),
    ...lost.filter(isWrite).reverse(),
    ...effects.toReversed(),
    ...lost.toReversed(),
    ...last.toReversed(),
    ...deeds.toReversed(),
  ];
}
