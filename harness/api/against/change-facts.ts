/** Finds what the report says about the change itself: its lines, its other statements, and the problems that it fixes. */
import { firstOfEach } from "../../core/grouped.ts";
import { shortHash } from "../../core/short-hash.ts";
import { stepDifferences } from "../../journeys/advice/step-differences.ts";
import { isWrong } from "../../journeys/judge/assessment.ts";
import { assessmentsOf } from "../../journeys/judge/counted-trials.ts";
import { type ChangeFacts, placeName } from "../../model/run/change-facts.ts";
import { sourceOfEffect } from "../../model/run/plain-steps.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { placeOfWrong } from "../../model/run/wrong-place.ts";
import { isSafeRepeat } from "../../model/target/journeys.ts";
import type { Since } from "../../model/target/selection.ts";
import type { KnownFailure } from "../../report/known-file.ts";
import { routeViolationsIn } from "../../report/known-routes.ts";
import { sidesOf, trialFailuresIn } from "../../report/known-trials.ts";
import { routeHeadline } from "../../report/reported-route.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { singleQuestions } from "../../report/reporters/questions.ts";
import { changedLinesOf } from "../run/record-code.ts";
import type { Judged } from "./base-work.ts";

type Facts<Name extends keyof ChangeFacts> = NonNullable<ChangeFacts[Name]>;

/** `base` is undefined if it gave no result. */
export function changeFacts(
  branch: Judged,
  base: Judged | undefined,
  since: Pick<Since, "isChanged"> | undefined,
): ChangeFacts {
  const facts = {
    changedLines: changedLinesOf(branch.judgement, since),
    differences: base ? differences(branch, base) : [],
    fixed: base ? [...fixedFailures(branch, base), ...fixedRepeats(branch, base)] : [],
    places: firstOfEach([...failurePlaces(branch), ...questionPlaces(branch)], ({ name }) => name),
  };
  return Object.fromEntries(Object.entries(facts).filter(([, list]) => list.length > 0));
}

function groupsOf({ judgement }: Judged): readonly RouteGroup[] {
  return routeGroupsIn(judgement.history.scenarios);
}

function differences(branch: Judged, base: Judged): Facts<"differences"> {
  const failing = routeViolationsIn(branch.report).flatMap(({ route }) =>
    route ? [route.name, ...route.partners] : [],
  );
  const failures = trialFailuresIn(base.report).flatMap(sidesOf);
  return groupsOf(branch).flatMap(({ name, facts: { route, plainSteps } }) => {
    const before = groupsOf(base).find((one) => one.name === name)?.facts.plainSteps;
    if (!failing.includes(route) || plainSteps === undefined || before === undefined) return [];
    const { lost, added } = stepDifferences(before, plainSteps);
    const failedOnBase = failures.flatMap(({ operation, trials = [] }) => (operation === route ? trials : []));
    return lost.length + added.length > 0 ? { route, request: name, lost, added, failedOnBase } : [];
  });
}

/**
 * A failure is fixed if the branch passes one of its trials, and has its harm in no trial of that kind. One trial is
 * enough, because a repair removes others, as a transaction removes commits.
 */
export function fixedFailures(branch: Judged, base: Judged): Facts<"fixed"> {
  const causes = toldCauses(base.report);
  const entries = trialFailuresIn(base.report, causes);
  const open = trialFailuresIn(branch.report).flatMap(sidesOf);
  const remains = ({ operation, family, trials = [], wrong = [] }: KnownFailure): boolean =>
    open.some(
      (one) =>
        one.operation === operation &&
        (one.trials?.some((name) => trials.includes(name)) ||
          (one.family === family && one.wrong?.some((harm) => wrong.includes(harm)))),
    );
  return causes.flatMap(({ id, lead, others }) => {
    const own = entries.filter(({ finding }) => finding === id);
    const failed = [lead, ...others].flatMap(({ route }) => route ?? []);
    return firstOfEach(failed, ({ name }) => name).flatMap((route) => {
      const ofRoute = own.filter(({ operation }) => operation === route.name);
      const isFixed = !ofRoute.some(remains) && ofRoute.some((entry) => hasPassed(branch, entry));
      return isFixed ? { id, route: route.name, headline: routeHeadline(route) } : [];
    });
  });
}

/** Whether the branch has played a trial of this failure, and each of those plays has ended right. */
function hasPassed(branch: Judged, { operation, trials = [] }: KnownFailure): boolean {
  const plays = groupsOf(branch)
    .flatMap((group) => (group.facts.route === operation ? [...assessmentsOf(group)] : []))
    .filter(([{ end }]) => trials.includes(end.identity?.name ?? ""));
  return plays.length > 0 && plays.every(([, assessment]) => !isWrong(assessment));
}

/** The routes whose repeat is a question on the base, and is safe and passes on the branch. */
function fixedRepeats(branch: Judged, base: Judged): Facts<"fixed"> {
  return singleQuestions(base.report.weakEvidence).flatMap(({ name: route = "", repeat }) => {
    const row = branch.report.routes?.find((one) => one.route === route);
    const isPassed = row?.cells?.some(({ situation, state }) => situation === "retry" && state === "pass");
    const isFixed = repeat && isPassed && row?.result !== "fail" && row?.repeat && isSafeRepeat(row.repeat);
    return isFixed
      ? { id: shortHash(`repeat ${route}`), route, headline: `${route}: a repeat no longer runs again` }
      : [];
  });
}

function failurePlaces(branch: Judged): Facts<"places"> {
  const groups = groupsOf(branch);
  return routeViolationsIn(branch.report).flatMap(({ operation = "", route }) => {
    const steps = groups.flatMap(({ facts }) => (facts.route === operation ? (facts.plainSteps ?? []) : []));
    return (route?.identity?.wrong ?? []).map(placeOfWrong).flatMap((place) => {
      const [line] = sourceOfEffect(steps, place) ?? [];
      return line ? { name: placeName(operation, place), file: line.file, line: line.line } : [];
    });
  });
}

/** A question has the name of its route, or of the table or call that it is about. */
function questionPlaces(branch: Judged): Facts<"places"> {
  const groups = groupsOf(branch);
  return singleQuestions(branch.report.weakEvidence).flatMap(({ name = "", message, repeat }) => {
    const steps = groups.flatMap(({ facts }) => facts.plainSteps ?? []);
    const words = ` ${name} ${message} `.replaceAll(/[.,:?`]/g, " ");
    const named = steps.filter(({ places }) => places.some((place) => words.includes(` ${place} `)));
    const ofRoute = groups.find(({ facts }) => facts.route === name)?.facts.plainSteps;
    const [line] = repeat?.source ?? sourceOfEffect(ofRoute ?? named, named[0]?.places[0]) ?? [];
    return line ? { name, file: line.file, line: line.line } : [];
  });
}
