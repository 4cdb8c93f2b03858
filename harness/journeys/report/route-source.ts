/** The line of code that a failed trial names. */
import type { Source } from "../../core/source-line.ts";
import { type Deed, isAt, isLasting, isStatement, isWrite, placeOf } from "../../report/trace/timeline.ts";
import type { Repair, Seen } from "./repairs/seen.ts";

/** That of the step to change. A library may send that step, so the next likeliest step with a line stands in for it. */
export function routeSource(seen: Seen, repair: Repair | undefined): Source | undefined {
  const steps = [repair?.about, repair?.sharedStep, ...likelyDeeds(seen).map(({ step }) => step)];
  return steps.find((step) => step?.source)?.source;
}

function likelyDeeds({ deeds, statements, effects, last, route, history, violation }: Seen): readonly Deed[] {
  const writesOf = (at: number) => deeds.filter((one) => isLasting(one) && one.makers[0] === history.attempts.at(at));
  // The harm often shows far from its cause, such as in the job that sends a mail.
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
