/** Judges trials while the run is in progress, so that `play/` knows when to stop waiting and what to rerun. */

import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { RouteJudge } from "../../model/run/route-judge.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { placeOfRule } from "../../model/run/wrong-place.ts";
import { type Assessment, assess, levelOf, weighed } from "./assessment.ts";
import { isListedIn, isSurplus } from "./differences.ts";
import { answeredOnce } from "./open-answer.ts";
import { questionedRepeat } from "./repeat-question.ts";
import { cleanOf, isOfEachTry, isOnlyPlace, sequencesFor, writesOfRequest, writesOnce } from "./right-ends.ts";
import { bookingsIn } from "./roles/bookings.ts";
import { ignoredMarkOf } from "./roles/ignored-mark.ts";
import { isCounted, roleOf } from "./roles/roles.ts";
import { compared } from "./violation.ts";
import { wrongColumnsOf, wrongPlacesOf } from "./wrong-places.ts";

/** Matches the path inside a JSON column, so that `orders.data/total` is counted as `orders.data`. */
const JSON_PATH = /(\.\w+)\/\S*$/;

export const routeJudge: RouteJudge = {
  review: reviewTrial,
  runsAgain,
  hasOtherEffect,
  recordsOf,
  sideTablesOf: (group) => [
    ...recordsOf(group),
    ...writesOnce(group).flatMap(({ place }) => (isOfEachTry(group, place) ? place : [])),
  ],
  questionedChange: (group) => questionedRepeat(group)?.change,
  ignoresMark: (group) => ignoredMarkOf(group) !== undefined,
  bookingsIn,
};

export function reviewTrial(group: RouteGroup, trial: RouteTrial): TrialReview {
  const described = assess(group, trial);
  const assessment = described?.ifAllowed ?? described;
  const answered = assessment && levelOf(assessment) !== "failure" ? undefined : answeredOnce(group, trial);
  const sequences = [...sequencesFor(group, trial), ...(answered ? sequencesFor(answered, trial) : [])];
  if (assessment === undefined) {
    const traits = { hasSurplus: true, hasOtherValue: false, isFinal: false, needsRepeat: false };
    return { level: "failure", sites: [], places: [], wrong: [], ...traits, sequences, nearest: [] };
  }
  const level = levelOf(assessment);
  const ofLevel = assessment.differences.filter((one) => one.level === level);
  const worst = ofLevel.map(({ difference }) => difference);
  const sites = worst.map(
    (one) => `${isSurplus(one) ? "more" : "less"} ${siteOfDifference(one).replace(JSON_PATH, "$1")}`,
  );
  const { response } = assessment;
  const kinds = response?.level === level ? (response.ownerRules?.map(placeOfRule) ?? [response.kind]) : [];
  return {
    level,
    sites: [...new Set([...sites, ...kinds])].sort(),
    places: [...new Set(worst.map(({ change }) => change.place))],
    wrong: wrongPlacesOf(assessment),
    columns: wrongColumnsOf(assessment),
    circumstance: level === "failure" ? trial.end.circumstance : undefined,
    needsTwoReplicas: trial.end.needsTwoReplicas,
    hasSurplus: worst.some(isSurplus),
    hasOtherValue: level !== "note" && worst.some(({ side, change }) => side === "other" && change.kind === "insert"),
    isFinal: level === "failure" && hasOnlyExtraCalls(assessment, worst),
    needsRepeat: level === "question" && ofLevel.length > 0 && ofLevel.every(({ rule }) => rule === "key-unproved"),
    reservedIn: assessment.response?.reservedIn,
    sequences,
    nearest: assessment.clean.sent,
  };
}

function hasOnlyExtraCalls({ response, clean }: Assessment, worst: readonly StateDifference[]): boolean {
  const isExtraCall = ({ change, side }: StateDifference): boolean => change.kind === "call" && side === "extra";
  return !response && clean.sent.length > 0 && worst.every(isExtraCall);
}

/**
 * Whether the second request has clearly executed again.
 * Doubtful writes do not count, because the retry trial asks the user about them.
 */
function runsAgain(group: RouteGroup, twice: RouteTrial): boolean {
  const assessment = comparedWithOneRequest(group, twice);
  return assessment !== undefined && levelOf({ ...assessment, response: null }) === "failure";
}

/**
 * Whether a modified request has a different effect than the recorded one.
 * Its payload in a log or an idempotency-key table does not count.
 */
function hasOtherEffect(group: RouteGroup, play: RouteTrial): boolean {
  const { holdsKey } = group.facts.evidence;
  return (comparedWithOneRequest(group, play)?.differences ?? []).some(({ level, difference: { change } }) => {
    const isRecord = holdsKey.includes(change.place) || isOfEachTry(group, change.place);
    const mayBeEffect = !isRecord || isOnlyPlace(group, change.place);
    return level === "failure" || (level === "question" && mayBeEffect);
  });
}

function recordsOf(group: RouteGroup): readonly string[] {
  const effects = writesOfRequest(group).filter(
    (write) => !isListedIn(group.rules.ignore, write) && (isCounted(group, write) || !roleOf(group, write)),
  );
  const places = new Set(writesOnce(group).map(({ place }) => place));
  return [...places].filter((place) => effects.every(({ change }) => change.place !== place));
}

function comparedWithOneRequest(group: RouteGroup, play: RouteTrial): Assessment | undefined {
  const clean = cleanOf(group, [group.name]);
  return clean && weighed(compared(group, play, clean, true));
}
