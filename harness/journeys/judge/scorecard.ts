/**
 * Builds a route's row in the scorecard: sorts its trials, and the candidates without a trial, into cells.
 * An undecided cell keeps the run from passing.
 */

import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { type Candidate, openCandidate, RANKS } from "../../model/run/candidates.ts";
import { plainRequests } from "../../model/run/key-use.ts";
import { repeatOf } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import {
  AS_CANDIDATE,
  type CellGap,
  type CellTrial,
  NO_TRIAL,
  type ScoreCell,
  SITUATION_IDS,
  type SituationId,
  withCandidates,
} from "../../model/run/scorecard.ts";
import type { TrialIdentity } from "../../model/run/trial-identity.ts";
import { type MissedGap, situationOfTrial } from "../../model/run/trial-situation.ts";
import { changedRepeatQuestion } from "./changed-repeat.ts";
import { assessmentsOf, routeLineOf } from "./counted-trials.ts";
import { callQuestions, routeQuestions } from "./repeat-question.ts";
import { cleanOf } from "./right-ends.ts";
import { promisesOnce } from "./roles/roles.ts";
import { isProved, victimsIn } from "./route-defects.ts";
import { routeJudge } from "./route-judge.ts";
import { findingInWords, type TrialResult, trialResults } from "./trial-results.ts";

/** The id of a placeholder that stands for all trials of one scorecard cell (one route in one situation). */
const ANY_TRIAL = "any trial";
const PLAIN_REPEAT = "a repeat that changes nothing";
const NOT_PROVED = "it writes nothing that counts as an effect";
/** This message names no route, so the report prints it once for all unfinished routes. */
const UNFINISHED = "the run ended before its last trial. The scorecard says which trials each route has had";

/** Keeps each cell of a route that `hasUncountedEffects` from passing. */
export const UNCOUNTED = openCandidate(
  "a count of the calls that reach no mock",
  "a call to a server that is no mock was not counted, so a doubled or lost one may pass. Add a mock to `dependencies`, and pass its address in `start.env`",
);

/** What the run's history says about one candidate: a trial that the scorecard needs, whether it was played or not. */
interface Evidence extends Omit<TrialResult, "state"> {
  readonly id: string;
  readonly state: keyof typeof AS_CANDIDATE;
  readonly rank?: number;
  readonly rule?: string | undefined;
  readonly isOfSnapshot?: true | undefined;
  readonly situation: SituationId;
  readonly trial?: CellTrial;
  readonly played?: RouteTrial;
  /** The trial that could not be played. */
  readonly missed?: TrialIdentity | undefined;
  /** The other route that took part in the trial, if any. */
  readonly partner?: string | undefined;
}

export function cellsOf(group: RouteGroup): ScoreCell[] {
  const [obstacle] = group.obstacles;
  const missesPlantedDefects = victimsIn(group).length > 0 && !isProved(group);
  return SITUATION_IDS.map((situation) => {
    const own = evidenceOf(group).filter((one) => one.situation === situation);
    const { trialsLeft } = group.facts.gaps.find((one) => one.situation === situation && one.trialsLeft) ?? {};
    const trials = own.flatMap(({ trial }) => trial ?? []);
    const hasPassed = own.some(({ state }) => state === "pass");
    const doubt = hasPassed && (obstacle ?? group.facts.oldObstacle ?? (missesPlantedDefects && NOT_PROVED));
    return withCandidates({ situation, ...(trialsLeft && { trialsLeft }), trials }, [
      ...own.map(candidateOf),
      ...(doubt ? [openCandidate("a comparison of all effects", doubt, obstacle !== undefined)] : []),
      ...(hasPassed && group.facts.hasUncountedEffects ? [UNCOUNTED] : []),
    ]);
  });
}

/** Lists the trials, played or only planned, in which this route races with the route `other`. */
export function racesWith(group: RouteGroup, other: string) {
  const shared = evidenceOf(group).filter(({ partner, situation }) => partner === other && situation === "races");
  return { trials: shared.flatMap(({ trial }) => trial ?? []), candidates: shared.map(candidateOf) };
}

function candidateOf({ id, state, rule, reason, rank }: Evidence): Candidate {
  return {
    // Remove suffixes such as ` (2)` from the names of competing requests. Those numbers depend on the order in which
    // the requests were built, so they would make the id unstable.
    id: plainRequests(id).replace(/ \(\d+\)/g, ""),
    ...AS_CANDIDATE[state],
    ...(rule && { rule }),
    ...(reason && { reason }),
    ...(rank && { rank }),
  };
}

/** Lists the trials and gaps that are undecided, apart from open questions. */
export function undecidedIn(group: RouteGroup): readonly Evidence[] {
  return evidenceOf(group).filter(({ state, isAsked }) => state === "undecided" && !isAsked);
}

/**
 * Lists the undecided cells. `needsTrials` is false if the cell's only open point is a question about the plain repeat.
 * `isOfSnapshot` is true if an outdated snapshot is the only cause.
 */
export function openCellsOf(group: RouteGroup) {
  const open = evidenceOf(group).filter(({ state }) => state === "undecided");
  return [...grouped(open, ({ situation }) => situation)].map(([situation, all]) => ({
    situation,
    needsTrials: all.some(({ id, isAsked }) => id !== PLAIN_REPEAT || !isAsked),
    isOfSnapshot: all.every(({ isOfSnapshot }) => isOfSnapshot),
  }));
}

/** Lists the reasons besides failures and questions why the route cannot pass. */
export function routeObstacles(group: RouteGroup): readonly string[] {
  const { name, obstacles, facts } = group;
  const accept = `To accept that, add \`${routeLineOf(group, "untested")}\``;
  const isOld = facts.oldCells !== undefined && undecidedIn(group).length === 0;
  if (facts.notTested !== undefined && facts.answer !== "untested" && !isOld)
    return [...obstacles, facts.isUnfinished ? UNFINISHED : `${name} was not tested: ${facts.notTested}. ${accept}`];
  return [...obstacles, ...firstReasons(group, undefined), ...firstReasons(group, true)];
}

/** Lists the obstacles whose only cause is a snapshot that is missing, or no longer fits the test. */
export function snapshotObstacles(group: RouteGroup): readonly string[] {
  const own = [group.facts.missingSnapshot, ...firstReasons(group, true)];
  return routeObstacles(group).filter((one) => own.includes(one));
}

/** The first reason of each undecided cell. Reasons about the snapshot are listed separately, so they hide no other. */
function firstReasons(group: RouteGroup, isOfSnapshot: true | undefined): readonly string[] {
  const open = undecidedIn(group).filter((one) => one.isOfSnapshot === isOfSnapshot);
  const firsts = SITUATION_IDS.flatMap((situation) => open.find((one) => one.situation === situation)?.reason ?? []);
  return [...new Set(firsts.map((reason) => (reason.includes(group.name) ? reason : `${group.name}: ${reason}`)))];
}

const evidenceOf = onceFor((group: RouteGroup): readonly Evidence[] => {
  if (group.facts.answer === "untested")
    return SITUATION_IDS.map((situation) => ({
      id: ANY_TRIAL,
      situation,
      state: "limit",
      reason: "the target file leaves it out",
    }));
  const played = trialResults(group).map(([trial, result]) => ofTrial(group, trial, result));
  const gaps = withoutFinished(gapsOf(group), group).map(ofGap);
  const all = [...ofChangedRepeat(group), ...ofRepeat(group, played), ...played, ...gaps];
  const empty = SITUATION_IDS.filter((situation) => all.every((one) => one.situation !== situation));
  // An empty cell prevents a pass only if the run had that column.
  const stateOf = (situation: SituationId) => (group.facts.situations.includes(situation) ? "undecided" : "limit");
  return [
    ...all,
    ...empty.map((situation): Evidence => ({ id: ANY_TRIAL, situation, state: stateOf(situation), reason: NO_TRIAL })),
  ].map((one) => unlessOld(one, group));
});

/** If a cell does not pass on the merge base either, an undecided candidate in it neither blocks nor earns a `✓`. */
function unlessOld(evidence: Evidence, { facts }: RouteGroup): Evidence {
  if (evidence.state !== "undecided" || !facts.oldCells?.includes(evidence.situation)) return evidence;
  return { ...evidence, state: "limit", reason: `as on the base, ${evidence.reason}` };
}

function ofTrial(group: RouteGroup, trial: RouteTrial, result: TrialResult): Evidence {
  const assessment = assessmentsOf(group).get(trial);
  const statuses = trial.end.responses.map(({ status }) => status || "none").join(", ");
  return {
    ...result,
    id: trial.end.candidate ?? trial.words,
    played: trial,
    situation: situationOfTrial(trial),
    partner: trial.sent.map((one) => group.facts.requests[one]?.route).find((one) => one !== group.facts.route),
    trial: {
      name: plainRequests(trial.words),
      result: result.state === "pass" ? "right" : result.state === "fail" ? "failed" : "undecided",
      detail: [`responses: ${statuses}`, assessment && findingInWords(assessment)].filter(Boolean).join("; "),
    },
  };
}

/**
 * A gap of the kind `listed` says only that a trial was planned. Drops each such gap if the trial has since been
 * played, or if another gap explains why it was not.
 */
function withoutFinished(gaps: readonly CellGap[], { trials }: RouteGroup): readonly CellGap[] {
  const others = gaps.filter(({ kind }) => kind !== "listed");
  const finished = new Set(
    [...others, ...trials.map(({ end }) => end)].map((one) => `${one.situation} ${one.candidate}`),
  );
  return gaps.filter((one) => one.kind !== "listed" || !finished.has(`${one.situation} ${one.candidate}`));
}

function ofGap(gap: MissedGap): Evidence {
  const { situation, kind, reason, trial, identity: missed, isRateLimited } = gap;
  return {
    id: gap.candidate ?? trial ?? reason,
    situation,
    state: kind === "listed" ? "limit" : kind,
    rule: gap.rule,
    isOfSnapshot: gap.isOfSnapshot,
    ...(kind === "listed" && { rank: RANKS.onlyListed }),
    partner: gap.partner ?? missed?.partner,
    reason,
    missed,
    isRateLimited,
    ...(trial && { trial: { name: plainRequests(trial), result: "not-reached" } }),
  };
}

/** Lists the route's coverage gaps. If no gap shows where the route is `notTested`, that holds for all cells. */
function gapsOf({ facts: { gaps, notTested } }: RouteGroup): readonly CellGap[] {
  if (notTested === undefined || gaps.some(({ kind }) => kind === "undecided")) return gaps;
  return [...SITUATION_IDS.map((situation) => ({ situation, kind: "undecided", reason: notTested }) as const), ...gaps];
}

function ofChangedRepeat({ facts }: RouteGroup): readonly Evidence[] {
  const id = changedRepeatQuestion(facts)?.name;
  const state = facts.acceptsQuestions ? "limit" : "undecided";
  return id ? [{ id, situation: "retry", state, reason: `answer the question about ${id}` }] : [];
}

/** Keeps the retry cell from passing if a retry executes again or gets a server error, even if the user has allowed that. */
function ofRepeat(group: RouteGroup, played: readonly Evidence[]): readonly Evidence[] {
  const [id, situation] = [PLAIN_REPEAT, "retry"] as const;
  const isAsked =
    routeQuestions(group).length > 0 || (callQuestions(group).length > 0 && !group.facts.acceptsQuestions);
  if (isAsked) return [{ id, situation, state: "undecided", reason: "a question is open", isAsked }];
  const { effect } = repeatOf(group.facts) ?? {};
  const twice = effect === "runs-again" && promisesOnce(group) && cleanOf(group, [group.name, group.name]);
  const retries = played.filter((one) => one.situation === situation);
  const isUnconfirmed = retries.length > 0 && retries.every(({ state }) => state === "pass");
  if (twice && isUnconfirmed && routeJudge.runsAgain(group, twice))
    return [
      {
        id,
        situation,
        state: "undecided",
        reason: "one repeat ran again, and further repeats did not",
        missed: retries[0]?.played?.end.identity,
      },
    ];
  if (effect === "runs-again")
    return [{ id, situation, state: "limit", reason: "a repeat runs again, as a new request" }];
  return effect === "server-error" ? [{ id, situation, state: "limit", reason: "a repeat gets a server error" }] : [];
}
