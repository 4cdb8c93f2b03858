/**
 * Turns each trial of a route into a result for the scorecard.
 * A run that looked wrong is never dropped without an explanation.
 */

import { placeInWords } from "../../model/run/plain-places.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { CellState } from "../../model/run/scorecard.ts";
import { differenceInWords, siteOfDifference } from "../../model/run/state-changes.ts";
import { type MissedGap, RATE_LIMITED } from "../../model/run/trial-situation.ts";
import { isRecorded } from "../../model/run/unrecorded.ts";
import { type Assessment, isWrong, levelOf } from "./assessment.ts";
import { assessmentsOf, countedTrials } from "./counted-trials.ts";
import { isSurplus } from "./differences.ts";
import { hasUnclearRefusal } from "./mixed-operations.ts";
import { SECOND_CALL } from "./open-answer.ts";
import { OF_WHOLE_ROUTE } from "./policy.ts";
import { providerDoubtIn } from "./provider-doubts.ts";

const SLOW_RIVAL =
  "the second request was too slow to run during a pause of the first. Shorten its delays for the test";

export interface TrialResult {
  readonly state: CellState;
  readonly reason?: string;
  /** Set if the report asks the user about this trial. The open question already keeps the run from passing. */
  readonly isAsked?: true;
  readonly isRateLimited?: boolean | undefined;
}

/** Returns the result of each trial. If a trial was rerun for confirmation, the rerun normally replaces the first run. */
export function trialResults(group: RouteGroup): readonly (readonly [RouteTrial, TrialResult])[] {
  const counted = new Map(countedTrials(group));
  return group.trials.flatMap((trial) => {
    const result = trial.kind === "clean" ? undefined : resultOf(group, trial, counted);
    return result ? [[trial, withRateLimit(group, trial, result)] as const] : [];
  });
}

/** Describes the worst difference or wrong response of a trial. Returns an empty string if there is none. */
export function findingInWords(assessment: Assessment): string {
  const worst = assessment.differences.find(({ level }) => level === levelOf(assessment));
  if (worst === undefined) return assessment.response?.actual ?? "";
  return differenceInWords(worst.difference) + (worst.level === "note" ? `: ${worst.because}` : "");
}

/** Names the rate limit of the service, if it has left a trial undecided or has refused all its requests. */
function withRateLimit({ trials, facts }: RouteGroup, trial: RouteTrial, result: TrialResult): TrialResult {
  // A service may pass on the 429 of its provider, or reject each duplicate with that status.
  if (trial.fault?.form === "throttle" || facts.repeat?.status === 429 || result.isAsked) return result;
  const isRefused = ({ status }: { readonly status: number }): boolean => status === 429;
  const { responses } = trial.end;
  if (result.state === "pass" && responses.length > 0 && responses.every(isRefused))
    return { state: "limit", reason: RATE_LIMITED };
  const isRateLimited =
    result.state === "undecided" &&
    (trials.some(({ words, end }) => words === trial.words && end.responses.some(isRefused)) ||
      facts.gaps.some((gap: MissedGap) => gap.trial === trial.words && gap.isRateLimited));
  return isRateLimited ? { ...result, isRateLimited, reason: `${result.reason}: ${RATE_LIMITED}` } : result;
}

function resultOf(
  group: RouteGroup,
  trial: RouteTrial,
  counted: ReadonlyMap<RouteTrial, Assessment>,
): TrialResult | undefined {
  const assessment = counted.get(trial) ?? assessmentsOf(group).get(trial);
  if (assessment === undefined) return doubt(group, `no baseline could be compared with ${trial.words}`);
  const ofProvider = isWrong(assessment) ? undefined : providerDoubtIn(trial, assessment);
  if (ofProvider !== undefined) return ofProvider;
  if (!isWrong(assessment) && hasUnclearRefusal(group, trial))
    return {
      state: group.facts.acceptsQuestions ? "limit" : "undecided",
      reason: "answer the question about its response to a used key",
    };
  if (trial.end.hasSlowRival && !isWrong(assessment)) return { state: "limit", reason: SLOW_RIVAL };
  if (counted.has(trial)) return ofLevel(group, assessment);
  if (trial.end.isSecondPlay) return { state: "undecided", reason: awaitedRecovery(trial) };
  if (trial.end.isExplained) return undefined;
  const secondPlays = [...assessmentsOf(group)].filter(([{ end }]) => end.isSecondPlay);
  const own = secondPlays.filter(([{ words, story }]) => words === trial.words && story === trial.story);
  if (own.some(([{ end }, again]) => isWrong(again) || end.healedBy)) return undefined;
  const seen = `after ${trial.words}, ${findingInWords(assessment)}`;
  const hasSurplus = assessment.differences.some(({ level, difference }) => level !== "note" && isSurplus(difference));
  // The rerun waited longer and passed, so the writes that the first run lacked were probably only late.
  if (own.length > 0 && !hasSurplus) return undefined;
  const alike = secondPlays.filter(
    ([, other]) => isWrong(other) && (trial.end.isUnconfirmed || overlap(assessment, other)),
  );
  const [twin] = alike.find(([, other]) => levelOf(other) === levelOf(assessment)) ?? alike[0] ?? [];
  if (twin !== undefined) return resultOf(group, twin, counted);
  if (own.length > 0) return doubt(group, `${seen}. That happened once, and further plays were right`);
  if (secondPlays.some(([{ end }, other]) => end.healedBy && overlap(assessment, other))) return undefined;
  return doubt(group, `${seen}. No second play could confirm that`);
}

function ofLevel({ facts }: RouteGroup, assessment: Assessment): TrialResult {
  if (!isWrong(assessment) && assessment.response?.rule === "key-in-field")
    return {
      state: "limit",
      reason:
        "a used key gets a success with another payload. That is right if the key is the id of an object. If it is an idempotency key, set the route to `once` in the snapshot",
    };
  if (!isWrong(assessment) && assessment.differences.some(({ rule }) => rule === SECOND_CALL.rule))
    return { state: "limit", reason: "a retry makes its call again, as a plain repeat does. `once` forbids that" };
  if (!isWrong(assessment)) return { state: "pass" };
  if (levelOf(assessment) === "failure") return { state: "fail" };
  const sites = assessment.differences.flatMap(({ level, rule, difference }) => {
    if (level !== "question") return [];
    return OF_WHOLE_ROUTE.includes(rule) ? "the route" : placeInWords(siteOfDifference(difference));
  });
  const reason = `a question about ${[...new Set(sites)].join(", ") || "the response"} is open`;
  return { state: facts.acceptsQuestions ? "limit" : "undecided", reason, isAsked: true };
}

function awaitedRecovery({ words, end }: RouteTrial): string {
  return end.slowPoll
    ? `the recovery after ${words} was not tested, because ${end.slowPoll} runs too seldom. Shorten its interval, or give it as work.comesBackMs`
    : `after ${words}, the work stays unfinished in ${end.storedIn}. Give the time that a sweep may need as work.comesBackMs`;
}

/**
 * Marks a trial as undecided.
 * If the history does not say whether a trial ended too early, the mark does not prevent a pass.
 */
function doubt({ facts }: RouteGroup, reason: string): TrialResult {
  return { state: isRecorded(facts, "early-ends") ? "undecided" : "limit", reason };
}

function overlap(first: Assessment, second: Assessment): boolean {
  const places = first.differences.flatMap(({ level, difference }) =>
    level === "note" ? [] : difference.change.place,
  );
  const hasSameResponse = first.response !== null && first.response.kind === second.response?.kind;
  return hasSameResponse || second.differences.some(({ difference }) => places.includes(difference.change.place));
}
