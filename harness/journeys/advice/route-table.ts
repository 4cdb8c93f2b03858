/** Builds the report's table of routes, with the result of each route and the reason for it. */

import { openCandidate, RANKS } from "../../model/run/candidates.ts";
import type { RouteGap } from "../../model/run/route-facts.ts";
import { repeatOf } from "../../model/run/route-facts.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { type ScoreCell, SITUATION_IDS, withCandidates } from "../../model/run/scorecard.ts";
import { isSafeRepeat } from "../../model/target/journeys.ts";
import type { Report } from "../../report/report.ts";
import { type FailedRoute, type ReportedRoute, worstOf } from "../../report/reported-route.ts";
import { followsFromRace } from "../../report/same-race.ts";
import { isProved } from "../judge/route-defects.ts";
import { recordsOfRepeat, routeNotes } from "../judge/route-notes.ts";
import { maskedIn, rolesIn } from "../judge/route-roles.ts";
import { cellsOf, racesWith, routeObstacles, snapshotObstacles, UNCOUNTED } from "../judge/scorecard.ts";
import { withPartners } from "./race-partners.ts";
import { doubtsOf, reportedTrialsOf, tablesWrittenBy } from "./reported-trials.ts";

/** The rows of the routes that the snapshot has, or a test sent, but that the run could not test. */
export function lostRows({ facts }: RouteGroup): readonly ReportedRoute[] {
  return (facts.lostRoutes ?? []).map(lostRowOf);
}

function lostRowOf({ route, reason, isOfSnapshot }: RouteGap): ReportedRoute {
  const cells = SITUATION_IDS.map((situation) =>
    withCandidates({ situation, trials: [] }, [openCandidate("any trial", reason, true)]),
  );
  const obstacles = [`${route}: ${reason}`];
  const ofSnapshot = isOfSnapshot ? obstacles : [];
  return { route, result: "inconclusive", reason, operations: [route], obstacles, ofSnapshot, cells };
}

/** Returns the route's scorecard cells. Passes are withdrawn if the self-check planted a defect that the judge missed. */
function checkedCells(group: RouteGroup, { proof = [], reasons }: Report): ScoreCell[] {
  const gap = proof.find((one) => one.operation === group.name && [one.second, one.missing].includes("passes"));
  if (gap === undefined) return cellsOf(group);
  const reason = `a wrong write to ${gap.name} would not have been noticed`;
  const open = openCandidate(`a wrong write to ${gap.name}`, reason, reasons.length > 0);
  return cellsOf(group).map((cell) => (hasPassedTrial(cell) ? withCandidates(cell, [open]) : cell));
}

function hasPassedTrial({ trials }: ScoreCell): boolean {
  return trials.some(({ result }) => result === "right");
}

/**
 * A race between two routes is stored under only one of them. This adds the races that other routes store to this
 * route's `races` cell. A failed race counts as untested in this cell, so that only one of the two routes fails.
 */
function asPartner(cell: ScoreCell, { facts }: RouteGroup, all: readonly RouteGroup[]): ScoreCell {
  // Only a route with a list of pairs leaves a race to its partner.
  if (cell.situation !== "races" || (facts.pairs === undefined && cell.state !== "impossible")) return cell;
  const theirs = all.map((group) => racesWith(group, facts.route));
  const candidates = theirs
    .flatMap((one) => one.candidates)
    .map((one) =>
      one.state === "failed" || one.blocksPass
        ? openCandidate(one.id, "its race with another route did not end right")
        : one,
    );
  const isDecided = cell.state === "fail" || cell.state === "undecided";
  const trials = isDecided ? cell.trials : [...cell.trials, ...theirs.flatMap((one) => one.trials)];
  const isUncounted = facts.hasUncountedEffects && candidates.some(({ state }) => state === "passed");
  return withCandidates({ ...cell, trials }, isUncounted ? [...candidates, UNCOUNTED] : candidates);
}

/** Withdraws a route's pass for races if it took part in the failed race of another route. */
function besideRival(cell: ScoreCell, route: string, { invariants }: Report): ScoreCell {
  const failures = invariants.flatMap(({ violations }) => violations.flatMap((one) => one.route ?? []));
  const rival = failures.find(({ partners }) => partners.includes(route));
  if (cell.situation !== "races" || rival === undefined) return cell;
  const isCulprit = failures.some((own) => own.name === route && followsFromRace(rival, own));
  const reason = isCulprit
    ? `its race with ${rival.name} has failed too`
    : `it has a part in the failure of ${rival.name}`;
  const open = openCandidate(`a race with ${rival.name}`, reason);
  return withCandidates(cell, [{ ...open, rank: RANKS.failedRival }]);
}

export function rowOf(group: RouteGroup, all: readonly RouteGroup[], report: Report): ReportedRoute {
  const [{ route, snapshot }, repeat] = [group.facts, repeatOf(group.facts)];
  const { notes = [], serverErrors } = routeNotes(group);
  const cells = checkedCells(group, report).map((cell) =>
    besideRival(withPartners(asPartner(cell, group, all), group, all), route, report),
  );
  return {
    route,
    ...resultOf(group, cells, report),
    cells,
    ...(repeat && { repeat: repeat.effect, status: repeat.status }),
    ...(group.facts.identity && { identity: group.facts.identity }),
    ...(group.facts.leftMs && { leftMs: group.facts.leftMs }),
    operations: [group.name],
    notes: [...notes, ...(group.envelope ?? [])],
    serverErrors,
    obstacles: [...routeObstacles(group)],
    ofSnapshot: [...snapshotObstacles(group)],
    doubts: doubtsOf(group),
    writes: tablesWrittenBy(group),
    roles: [...rolesIn(group)],
    trials: reportedTrialsOf(group),
    notCompared: maskedIn(group).map(({ name }) => name),
    ...(snapshot && snapshot.logs === undefined && { snapshotWithoutLogs: snapshot.name }),
  };
}

function resultOf(
  group: RouteGroup,
  cells: readonly ScoreCell[],
  { invariants, verdict }: Report,
): Pick<ReportedRoute, "result" | "reason"> {
  const { route, answer, notTested, repeat } = group.facts;
  const failures = invariants.flatMap(({ violations }) => violations.flatMap((one) => one.route ?? []));
  const culpritOf = (one: FailedRoute) => failures.find((other) => other.name !== route && followsFromRace(one, other));
  const failure = worstOf(
    failures.filter((one) => !culpritOf(one)),
    route,
  );
  const open = (reason: string) => ({ result: "inconclusive", reason }) as const;
  if (failure)
    return verdict === "fail"
      ? { result: "fail", reason: failure.problem }
      : open(`${failure.problem}, which does not fail this run`);
  if (answer === "untested") return { result: "skip", reason: "not tested: the target file leaves it out" };
  if (notTested !== undefined && group.facts.isUnfinished) return open(notTested);
  if (notTested !== undefined) return open(`not tested${repeat ? " to the end" : ""}: ${notTested}`);
  const undecided = cells.find(({ state }) => state === "undecided")?.reason ?? group.obstacles[0];
  if (undecided) return open(undecided);
  const [culprit] = failures.flatMap((one) => (one.name === route && culpritOf(one)) || []);
  const rival = culprit ?? failures.find(({ partners }) => partners.includes(route));
  if (rival) return open(`it has a part in the failure of ${rival.name}`);
  if (cells.some(({ state }) => state === "fail")) return open("a trial has failed, which does not fail this run");
  if (!isSafeRepeat(repeatOf(group.facts)?.effect)) return { result: "skip", ...(answer && { reason: answer }) };
  if (!isProved(group)) return { result: "skip", reason: "not proved: no planted defect would fail it" };
  if (!cells.some(hasPassedTrial)) return { result: "skip", reason: `not proved: ${cells[0]?.reason}` };
  const [records, moved] = [recordsOfRepeat(group), maskedIn(group).filter(({ isMoved }) => isMoved)];
  const limits = [
    answer === "allowed" && answer,
    records.length > 0 && `but it adds a row to ${records.join(", ")}`,
    moved.length > 0 && `not compared, because it varies: ${moved.map(({ name }) => name).join(", ")}`,
  ].filter(Boolean);
  return { result: "pass", ...(limits.length > 0 && { reason: limits.join("; ") }) };
}
