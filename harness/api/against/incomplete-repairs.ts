/**
 * Finds the routes whose repair is incomplete: a plain repeat doubles less than on the base, and each new failure is a
 * surplus, as when a new guard loses a race. Such a route blocks as a failure does, but its author gets a question.
 */
import { grouped } from "../../core/grouped.ts";
import { failingIn } from "../../journeys/judge/assessment.ts";
import { beyond, isWithin } from "../../journeys/judge/compared-marks.ts";
import { isSurplus } from "../../journeys/judge/differences.ts";
import { routeQuestions } from "../../journeys/judge/repeat-question.ts";
import { writesOnce } from "../../journeys/judge/right-ends.ts";
import { repeatHarmOf } from "../../journeys/judge/same-harm.ts";
import { weighedTrials } from "../../journeys/judge/weighed-trials.ts";
import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { Defect } from "../../report/known-defects.ts";
import { groupsOf, type Judged } from "./base-work.ts";

type Repairs = NonNullable<BaseComparison["incomplete"]>;

/** `fresh` has the failures that are neither known nor old. */
export function incompleteRepairs(fresh: readonly Defect[], branch: Judged, base: Judged): Repairs {
  return [...grouped(fresh, ({ operation }) => operation)].flatMap(([route, failures]) => {
    if (route === undefined || failures.some(({ trial }) => trial === undefined)) return [];
    const failed = groupsOf(branch, route)
      .flatMap(weighedTrials)
      .filter(({ harm, trial }) => harm && failures.some((one) => one.trial === trial.end.identity?.name));
    const hasOnlySurpluses = failed.every(
      ({ assessment, assessment: { response } }) =>
        failingIn(assessment).every(isSurplus) && (response?.level !== "failure" || response.kind === "extra-effect"),
    );
    const gains = failed.map(({ group }) => gainOf(group, groupsOf(base, route)));
    const [improved] = gains;
    return improved && hasOnlySurpluses && gains.every(Boolean) ? { route, improved, failures } : [];
  });
}

/** The routes whose repeat doubles less, and still raises a question. That question then says what has improved. */
export function smallerRepeats(
  { questions }: Pick<BaseComparison, "questions">,
  branch: Judged,
  base: Judged,
): Repairs {
  return groupsOf(branch).flatMap((group) => {
    const { route } = group.facts;
    const isAsked = routeQuestions(group).length > 0 && questions.every(({ name }) => name !== route);
    const improved = isAsked && gainOf(group, groupsOf(base, route));
    return improved ? { route, improved, failures: [] } : [];
  });
}

/** Says how the request's plain repeat has improved. Undefined unless it doubles less than on the base, and nothing else. */
function gainOf(group: RouteGroup, ofBase: readonly RouteGroup[]): string | undefined {
  const base = ofBase.find(({ name }) => name === group.name);
  if (base === undefined || group.facts.repeat === undefined) return undefined;
  const [now, before] = [repeatHarmOf(group), repeatHarmOf(base)];
  const lost = beyond(before.marks, now.allMarks);
  // A repeat also doubles less if the request no longer writes that table at all. That is no repair.
  const written = writesOnce(group).map(({ place }) => place);
  const places = [...new Set(lost.map(({ place }) => place))].filter((place) => written.includes(place));
  if (places.length === 0 || !isWithin(now.marks, before.allMarks)) return undefined;
  const today = now.marks.length === 0 ? "no longer does" : "does less of that";
  return plainPlaces(`on the base, a plain repeat takes effect again in ${places.join(", ")}. Now it ${today}`);
}
