/**
 * The interface through which the shared judge evaluates the routes of journeys. `journeys/judge/` implements it. The
 * caller attaches it to the history with `withJourneyJudge`, so this folder imports no feature.
 */

import type { Told } from "../../model/judging/harm.ts";
import type { Place } from "../../model/judging/place.ts";
import type { Footprints, Question, WatchedTables } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import type { Proof } from "../../model/run/invariant.ts";
import { hasRoutes, type RouteGroup, type RouteTrial } from "../../model/run/route-group.ts";
import type { Harm } from "../../model/target/harm.ts";

export interface JourneyJudge {
  /** The extra and missing effects of each judged trial, by its marker. */
  tallies(group: RouteGroup): Footprints["tallies"];
  /** What the trial's client believes at the end. */
  told(group: RouteGroup, trial: RouteTrial): Told;
  /** Describes the trial's violation. */
  proof(group: RouteGroup, trial: RouteTrial, harm: Harm): Proof | undefined;
  /** Returns the reasons that prevent the route from passing. */
  obstacles(group: RouteGroup): readonly string[];
  /** Describes what one request to the route writes. */
  footprints(group: RouteGroup): WatchedTables["footprints"];
  /** Questions about whether a repeated request may run again. */
  repeatQuestions(group: RouteGroup): readonly Question[];
  /** Questions about whether a repeated call is an effect. */
  callQuestions(group: RouteGroup): readonly Question[];
  /** Questions about whether unfinished work is resumed later. */
  recoveryQuestions(groups: readonly RouteGroup[]): readonly Question[];
  /** Questions about when a key may expire. Their scorecard cells keep the run from passing. */
  keyLifeQuestions(groups: readonly RouteGroup[]): readonly Question[];
  /** Lists the tables and routes at which the self-check can plant defects. */
  places(recorded: RunHistory): readonly Place[];
}

export interface JourneyHistory extends History {
  readonly journeyJudge?: JourneyJudge;
}

/**
 * Returns undefined if the scenarios have no journey. Throws if they have one but no judge, so that no route is
 * silently skipped.
 */
export function journeyJudgeOf(scenarios: readonly JourneyHistory[]): JourneyJudge | undefined {
  const scenario = scenarios.find(hasRoutes);
  if (scenario && !scenario.journeyJudge) throw new Error("a history with a journey needs `withJourneyJudge`");
  return scenario?.journeyJudge;
}
