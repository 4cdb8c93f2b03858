/** Chooses what the merge base must play: the failed trials of the branch, and its undecided cells. */

import { grouped } from "../../core/grouped.ts";
import { reviewTrial } from "../../journeys/judge/route-judge.ts";
import { distinctOutcomesOf, outcomesOf } from "../../journeys/judge/same-harm.ts";
import { cellsOf, openCellsOf } from "../../journeys/judge/scorecard.ts";
import { guessedKeyQuestions } from "../../model/judging/guessed-keys.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { SavedTrial } from "../../model/run/route-choice.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import type { SituationId } from "../../model/run/scorecard.ts";
import { isOfScenarios, type TestChoice } from "../../model/run/test-choice.ts";
import { situationOfTrial } from "../../model/run/trial-situation.ts";
import type { KnownFile } from "../../report/known-file.ts";
import { isKnownIn } from "../../report/known-routes.ts";
import type { Report } from "../../report/report.ts";
import { recheckChoice, savedTrialOf } from "../failures/saved-failures.ts";

export interface Judged {
  readonly judgement: Judgement;
  readonly report: Report;
}

/** How often the base plays a trial. A failure that depends on timing may not show the first time. */
const TIMES = 2;

export interface Wanted {
  /** The tests of the branch's run. */
  readonly tests: TestChoice;
  readonly known: readonly KnownFile[];
  /** The routes whose repeats and states the base must show. */
  readonly unsaved: readonly string[];
  /** The routes whose plain repeat the base must show. */
  readonly repeated: readonly string[];
}

export async function baseWorkOf(
  { judgement, report }: Judged,
  { tests, known, unsaved, repeated }: Wanted,
): Promise<TestChoice> {
  // The question about a provider's keys does not say which scenario has raised it.
  const asksAboutKeys = guessedKeyQuestions(judgement.history).length > 0;
  const open = report.scenarios.flatMap(({ id, verdict }) =>
    verdict === "fail" || verdict === "inconclusive" || (asksAboutKeys && verdict === "pass") ? id : [],
  );
  if (isOfScenarios(tests)) return open.length > 0 ? tests.filter(({ id }) => open.includes(id)) : tests.slice(0, 1);
  const groups = routeGroupsIn(judgement.history.scenarios);
  const violations = report.invariants.flatMap((one) => (one.level === "must" ? one.violations : []));
  const trials = violations.flatMap((one) => (!isKnownIn(known, one) && savedTrialOf(one, report, groups)) || []);
  const cells = groups.flatMap((group) => {
    const { route, isUnfinished, missingSnapshot, lostRoutes = [] } = group.facts;
    const own = isUnfinished ? [] : openCellsOf(group);
    const needed = own.flatMap(({ situation, needsTrials }) => (needsTrials ? situation : []));
    // An obstacle to a pass, such as a late write, may come from any trial. So the base plays all tested cells too.
    const played = group.obstacles.some((one) => one !== missingSnapshot) ? cellsOf(group) : [];
    const tested = played.flatMap(({ situation, trials }) => (trials.length > 0 ? situation : []));
    const isFailing = trials.some(({ request }) => request === group.name);
    const situations = [...new Set([...needed, ...tested, ...(isFailing ? besideFailures(group) : [])])];
    return [
      ...(own.length + situations.length + group.obstacles.length > 0 ? [{ route, situations }] : []),
      ...lostRoutes.map((lost) => ({ route: lost.route, situations: [] })),
    ];
  });
  const checks = open.filter((id) => id !== "journey");
  const keyed = (report.routes ?? []).flatMap(({ route, key }) => (key && checks.length > 0 ? route : []));
  const { selections = [] } = judgement.history;
  // If a journey tested no route, play one anyway. Otherwise the base would not report that journey's obstacles.
  const spares = selections.flatMap(({ selection, withoutRoute }) =>
    withoutRoute?.length ? selection.unchanged.slice(0, 1) : [],
  );
  const again = {
    // List each trial as a separate failure, because it counts as old only if that same trial fails on the base.
    failures: trials.map((trial) => [{ ...trial, cells: cellsInPlaceOf(trial), sites: sitesOf(trial, groups) }]),
    checkedRoutes: keyed,
    cells: [
      ...cells,
      ...[...spares, ...repeated].map((route) => ({ route, situations: [] })),
      ...unsaved.map((route) => ({ route, situations: ["retry" as const] })),
    ],
    journeys: [...new Set([...selections, ...groups.map(({ facts }) => facts)].map(({ journey }) => journey))],
    times: TIMES,
  };
  return await recheckChoice(again, checks);
}

function sitesOf({ request, plan }: SavedTrial, groups: readonly RouteGroup[]): readonly string[] {
  return groups
    .filter(({ name }) => name === request)
    .flatMap(outcomesOf)
    .filter(({ trial }) => trial.words === plan.words && trial.story === plan.story)
    .flatMap(({ group, trial }) => reviewTrial(group, trial).sites);
}

/** The cells that the base plays if it lacks the trial. A quick run has errors in place of most kills. */
function cellsInPlaceOf({ cells: [own], plan }: SavedTrial): readonly SituationId[] {
  if (own === undefined) return [];
  return own === "crash" && plan.kind === "fault" ? [own, "errors"] : [own];
}

/**
 * The cells of what a failure may hide: other harm in a play that was not confirmed, and a doubt about a provider. The
 * history has no plan of such a play.
 */
function besideFailures(group: RouteGroup): readonly SituationId[] {
  const unconfirmed = distinctOutcomesOf(group).flatMap(({ trial }) => (trial.end.isSecondPlay ? [] : trial));
  const doubts = group.trials.flatMap((trial) => {
    const { unknownCall, droppedCalls = [], mergedCalls = [] } = trial.end;
    const sites = [unknownCall?.site ?? [], droppedCalls, mergedCalls].flat();
    return trial.kind === "clean" ? [] : sites.map((site) => ({ site, trial }));
  });
  // One trial is enough to raise a doubt, and the base plays each confirmed one anyway.
  const doubted = [...grouped(doubts, ({ site }) => site).values()].flatMap((same) =>
    same.some(({ trial }) => trial.end.isSecondPlay) ? [] : same[0].trial,
  );
  return [...unconfirmed, ...doubted].map((trial) => situationOfTrial(trial));
}

/** The recorded requests of one route, or of all. */
export function groupsOf({ judgement }: Judged, route?: string): readonly RouteGroup[] {
  return routeGroupsIn(judgement.history.scenarios).filter(({ facts }) => facts.route === (route ?? facts.route));
}
