/** Builds the record of one route that is written to the history file. */

import { routeLine, siteOf } from "../../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";
import { joinedMeasures } from "../../../model/run/route-measures.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { refusalNotes } from "../../../service/run-context.ts";
import { trialsApart } from "../../play/recorded-group.ts";
import { guessesBetween } from "../../play/responses/guessed-replies.ts";
import { tablesIn } from "../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { listedCalls } from "../../record/suite/suite-gaps.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { withScripts } from "../replay/trial-scripts.ts";
import { blindGaps, blindObstacles, hasUncountedEffects } from "./blind-routes.ts";
import { leftMsOf } from "./cell-count.ts";
import type { JourneyRun } from "./journey-run.ts";
import { failedJobCells, gapInWords, unfinishedCells } from "./open-cells.ts";

const CACHED =
  "the service seems to cache sessions or objects in memory, so some routes got new tokens or ids for each play";

/**
 * Builds the history's record of a route, with its untested cases and its trials. If `only` is given, the record has
 * only those trials. `isWhole` is false if the command runs a selection of trials and not all of them.
 */
export function recordOf(
  journey: JourneyRun,
  route: JourneyRoute,
  isWhole = true,
  only?: readonly RouteTrial[],
): RouteGroup {
  const { run, all, plays } = route;
  const key = journey.agenda.keyChecks.of(route);
  const { secrets, target } = journey.service;
  const group = run.record();
  const { notTested: problem, answer } = group.facts;
  const isIncurable = problem !== undefined && journey.agenda.unrecoverable.has(run.name);
  const isOpen = isWhole && answer !== "untested" && !isIncurable;
  const lack = isOpen ? gapInWords(journey.agenda.listOf(run.name)) : undefined;
  const reasons = [lack, problem !== lack && problem].filter(Boolean).join(". More time may fix this: ");
  const notTested = reasons || undefined;
  const tables = [...tablesIn(all.at(-1)?.after ?? journey.target.origin.first)];
  const undeclared = refusedCallsOf(journey, route);
  const tested = journey.ofWholeRun.map(({ request }) => request.route);
  const doubts = journey.target.noise.doubts.of(group.facts.route, tested);
  const obstacles = new Set([
    ...journey.obstacles,
    ...journey.target.stores.unrestored,
    ...blindObstacles(run),
    ...undeclared,
    ...doubts,
  ]);
  const [unsteady, ofTimers] = [[...journey.target.noise.unsteady], [...journey.target.noise.ofTimers]];
  const writesUnsteady = ({ run: one, baselines }: JourneyRoute): boolean =>
    [...baselines.trials, ...one.trials].some(({ end }) => end.changes.some(({ place }) => unsteady.includes(place)));
  if (unsteady.length > 0 && (writesUnsteady(route) || !journey.begun.some(writesUnsteady)))
    obstacles.add(
      `equal requests write some tables or keys differently, so these were not compared. If they hold no effect, add \`tables.ignore: ${JSON.stringify([...group.rules.ignore, ...unsteady])}\``,
    );
  const timed = ofTimers.length > 0 ? [`not compared, because a timer writes them: ${ofTimers.join(", ")}`] : [];
  const expiring = [...journey.target.noise.expiringIn(run.facts.route)];
  if (expiring.length > 0)
    timed.push(
      `not compared, because only some of several equal requests write these keys, which expire: ${expiring.join(", ")}`,
    );
  const filled = journey.target.noise.filledOnce.get(run.facts.route);
  if (filled)
    timed.push(`not compared, because only the first view of ${run.facts.route} writes them: ${filled.join(", ")}`);
  for (const [place, { isOpen, recurs }] of journey.target.noise.doubledCallsOf(run.name)) {
    const fact = `${run.facts.route} sometimes repeats its call to ${place} without a fault`;
    if (isOpen) obstacles.add(fact);
    else if (recurs) timed.push(redacted(`${fact}, so its trials did not compare that call`, secrets));
  }
  const envelope = refusalNotes(journey.service);
  const [first] = journey.routes.keys();
  return {
    ...group,
    facts: {
      ...group.facts,
      gaps: [
        ...run.gaps,
        ...blindGaps(run),
        ...unplayedGaps(journey, route, isWhole, problem && redacted(problem, secrets)),
      ],
      ...(isWhole && run.name === first && journey.lostRoutes.length > 0 && { lostRoutes: journey.lostRoutes }),
      ...(journey.missingSnapshot && { missingSnapshot: redacted(journey.missingSnapshot, secrets) }),
      ...(run.name === first && journey.gaps && { notReplayed: journey.gaps.unreplayed }),
      ...(run.name === first &&
        journey.untestedJobs.length > 0 && {
          untestedJobs: journey.untestedJobs.map(({ route, reason }) => ({ route, reason: redacted(reason, secrets) })),
        }),
      ...(route.request.dueAfter && {
        dueAfter: `${route.request.dueAfter.words} after ${[route.request.dueAfter.request, ...route.request.dueAfter.steps].join(", then ")}`,
      }),
      ...(hasUncountedEffects(run) && { hasUncountedEffects: true }),
      ...(key && { key }),
      ...journey.target.rights.facts,
      ...(journey.needsFixedIds && { needsFixedIds: true }),
      ...(run.name === first &&
        target.routesInCode &&
        journey.gaps && { suiteGaps: journey.gaps.ofRoutesBeside(tested) }),
      ...(lack !== undefined && { isUnfinished: true, leftMs: leftMsOf(journey.agenda, route) }),
      ...(notTested !== undefined && { notTested: redacted(notTested, secrets) }),
    },
    ...(run.name === first && envelope.length > 0 && { envelope }),
    trials: withScripts(route, only ?? group.trials),
    tables: tables.flatMap(([name, { dependency }]) => (dependency ? [] : name)),
    omitted: [
      ...group.omitted,
      ...timed,
      ...(plays.restoring.aliases ? [CACHED] : []),
      ...journey.target.noise.guesses.notes.map((one) => redacted(one, secrets)),
      ...journey.omitted,
      ...(journey.gaps?.notesOn(group.facts.route) ?? []),
      ...journey.target.stores.uncompared,
      ...journey.target.rights.notes,
    ],
    obstacles: [...obstacles].map((one) => redacted(one, secrets)),
  };
}

/**
 * Builds a route's record in an additional environment.
 * It omits the gaps for unfinished phases, which the first environment reports.
 */
export function furtherRecordOf(journey: JourneyRun, route: JourneyRoute): RouteGroup {
  const group = recordOf(journey, route);
  return { ...group, facts: { ...group.facts, gaps: route.run.gaps } };
}

/** Returns a coverage gap for each scorecard cell that has not had all of its phases. */
function unplayedGaps(
  { agenda }: JourneyRun,
  { run }: JourneyRoute,
  isWhole: boolean,
  problem: string | undefined,
): readonly CellGap[] {
  const list = agenda.listOf(run.name);
  const unfinished = unfinishedCells(list).map(({ situation, kind, ...rest }): CellGap => {
    const candidate = "the remaining trials";
    if (problem) return { situation, kind, candidate, reason: problem };
    return isWhole
      ? { situation, kind, candidate, ...rest }
      : { situation, kind: "limit", candidate, reason: "this command plays only some trials" };
  });
  return [...unfinished, ...failedJobCells(list)];
}

/** Adds what another environment has recorded about the same route. */
export function joinedRecords(own: RouteGroup, other: RouteGroup): RouteGroup {
  return {
    ...own,
    members: [...new Set([...own.members, ...other.members])],
    facts: {
      ...own.facts,
      ...joinedMeasures(other.facts, own.facts),
      onceBy: { ...other.facts.onceBy, ...own.facts.onceBy },
      requests: { ...other.facts.requests, ...own.facts.requests },
      varyingWith: { ...other.facts.varyingWith, ...own.facts.varyingWith },
      gaps: [own, other].flatMap(({ facts }) => facts.gaps ?? []),
      pairs: [own, other].flatMap(({ facts }) => facts.pairs ?? []),
      missedTrials: [own, other].flatMap(({ facts }) => facts.missedTrials ?? []),
    },
    trials: [...own.trials, ...trialsApart(other)],
    omitted: [...new Set([...own.omitted, ...other.omitted])],
    obstacles: [...new Set([...own.obstacles, ...other.obstacles])],
  };
}

/**
 * Describes the outgoing calls that a mock refused during the recording, each with the line to add to the target file.
 * Calls refused during a trial are reported with that trial.
 */
function refusedCallsOf({ service, target, played }: JourneyRun, { request, all }: JourneyRoute): readonly string[] {
  const { running, secrets } = service;
  const { guesses } = target.noise;
  const calls = (running.dependencies?.log.calls ?? []).filter(
    (one) => one.result === "undeclared" && !listedCalls.has(one),
  );
  return [...new Map(calls.map((call) => [siteOf(call), call]))].flatMap(([site, call]) => {
    const { parameter } = call.made;
    if (parameter !== undefined) return `the mock refused ${site}: add \`${routeLine({ ...call, parameter })}\``;
    const makesIt = ({ before, after }: JourneyRequest): boolean =>
      guessesBetween(before, after).some((one) => redacted(siteOf(one), secrets) === site);
    // A request whose only effect was the refused call has no scorecard row, so report that call on every route.
    const hasRow = ({ route }: JourneyRequest): boolean => played.some((one) => one.request.route === route);
    const isOwn = all.some((one) => makesIt(one) && (one.route === request.route || !hasRow(one)));
    return isOwn && !guesses.learned.has(site) ? `the mock refused ${site}: add \`${guesses.lineFor(call)}\`` : [];
  });
}
