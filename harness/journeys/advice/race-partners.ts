/** Says in a route's `races` cell with which routes it has raced, and which rivals it has not met. */

import { grouped } from "../../core/grouped.ts";
import { type Candidate, impossible, openCandidate, RANKS, settledCandidate } from "../../model/run/candidates.ts";
import type { PairResult } from "../../model/run/rivals.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { updatedColumns } from "../../model/run/route-identity.ts";
import { type ScoreCell, withCandidates } from "../../model/run/scorecard.ts";
import { isRecorded } from "../../model/run/unrecorded.ts";
import { fewNames } from "../../report/reporters/few-names.ts";
import { writesOnce } from "../judge/right-ends.ts";
import { routeJudge } from "../judge/route-judge.ts";

const RULES = {
  apart: impossible("never-ready-together", "one request is ready only when the other no longer is"),
  commutes: impossible("increments-commute", "both requests only add to a number"),
  "one-look": impossible("one-look", "one request reads in a single statement what the other commits in one step"),
};
const ONLY_DUPLICATE = impossible(
  "only-duplicate",
  "only its duplicate can meet it on its rows, and `at once` has that",
);
const NO_RIVAL = "the test has no rival for it. Add a second user, or another request on the same object";
const ONLY_PAGES = "it raced only with page views. Add another request on the same object";

/** A race is stored under only one of its routes, so the cell needs the trials of `all` routes. */
export function withPartners(cell: ScoreCell, group: RouteGroup, all: readonly RouteGroup[]): ScoreCell {
  const { route, mayRace, pairs } = group.facts;
  if (cell.situation !== "races" || !isRecorded(group.facts, "rivals")) return cell;
  const partners = partnersOf(route, all);
  const results = resultsOf(group, all);
  const isPage = (partner: string): boolean =>
    all.some(({ facts }) => Object.values(facts.requests).some((one) => one.route === partner && one.isPage));
  const hasRival = partners.length > 0 || results.some((one) => one.route !== route && one.result !== "one-look");
  const lack =
    (!pairs && unmetRivalsOf(group, partners, all)) ||
    (partners.length > 0 && !group.facts.isPage && partners.every(isPage) && ONLY_PAGES) ||
    (cell.state === "impossible" && mayRace && !hasRival && NO_RIVAL);
  return withCandidates({ ...cell, partners }, [
    ...results.flatMap((one) => candidateOf(one, route)),
    ...(lack ? [openCandidate("a race with another writer", lack)] : []),
  ]);
}

/** One result for each pair of the route. If the route has left a pair open, the other route may have played it. */
function resultsOf({ facts: { pairs = [] } }: RouteGroup, all: readonly RouteGroup[]): readonly PairResult[] {
  const isFinal = ({ result }: PairResult): boolean => result !== "open";
  return [...grouped(pairs, ({ id }) => id).values()].map((own) => {
    const [first] = own;
    const ofOther = all.flatMap(({ facts }) => facts.pairs ?? []).filter((one) => one.id === first.id && isFinal(one));
    const final = own.find(isFinal) ?? ofOther.find(({ result }) => result === "unbuilt") ?? ofOther[0];
    return { ...(final ?? own.find(({ reason }) => reason) ?? first), route: first.route };
  });
}

/**
 * Converts the result for a pair of routes into a candidate: an entry of the scorecard that says why they did not race.
 * A pair that has raced needs no such entry, because the scorecard counts its trials.
 */
function candidateOf(
  { route, result, reason = "the run did not finish that pair" }: PairResult,
  own: string,
): Candidate | [] {
  const rival = route === own ? "a second one of its kind" : route;
  if (result === "raced") return [];
  const open = openCandidate(`a race with ${rival}`, `not raced with ${rival}: ${reason}`);
  if (result === "unbuilt") return { ...open, rank: RANKS.failedSetup };
  return result === "open"
    ? open
    : settledCandidate(open.id, route === own && result === "apart" ? ONLY_DUPLICATE : RULES[result]);
}

/** If the route has no list of pairs, its baselines show which routes change one column. */
function unmetRivalsOf(group: RouteGroup, partners: readonly string[], all: readonly RouteGroup[]): string | undefined {
  const records = routeJudge.recordsOf(group);
  const own = updatedColumns(writesOnce(group).filter(({ place }) => !records.includes(place)));
  const unmet = all.flatMap((other) => {
    const column = updatedColumns(writesOnce(other)).find((site) => own.includes(site));
    return column && ![group.facts.route, ...partners].includes(other.facts.route)
      ? { rival: other.facts.route, column }
      : [];
  });
  const [rivals, columns] = [new Set(unmet.map(({ rival }) => rival)), new Set(unmet.map(({ column }) => column))];
  if (unmet.length === 0) return undefined;
  return `not raced with ${fewNames([...rivals])}, which also ${rivals.size > 1 ? "change" : "changes"} ${fewNames([...columns])}`;
}

/** A route is its own partner if it has raced with a second operation of its kind. */
function partnersOf(route: string, all: readonly RouteGroup[]): string[] {
  const races = all.flatMap(({ facts, trials }) =>
    trials
      .filter(({ end }) => end.situation === "races" && end.bound?.kind !== "staleRead")
      .map(({ sent }) => new Set(sent.map((member) => facts.requests[member]?.route ?? facts.route))),
  );
  const own = races.filter((routes) => routes.has(route));
  return [...new Set(own.flatMap((routes) => [...routes].filter((one) => one !== route || routes.size === 1)))];
}
