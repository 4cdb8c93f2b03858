/**
 * What this judge asks about the routes of journeys. `journeys/judge/` has the answers. The caller adds them to the
 * history with `withJourneyJudge`, so this folder imports no feature.
 */
import type { Footprints, Question, WatchedTables } from "../model/run/footprint.ts";
import type { History, RunHistory } from "../model/run/history.ts";
import type { Proof } from "../model/run/invariant.ts";
import { hasRoutes, type RouteGroup, type RouteTrial } from "../model/run/route-group.ts";
import type { Harm } from "../model/target/harm.ts";
import type { Told } from "./ledger/harm.ts";
import type { Place } from "./proof/place.ts";

export interface JourneyJudge {
  /** For the ledger: what each trial that counts has done too often or too seldom, by its marker. */
  tallies(group: RouteGroup): Footprints["tallies"];
  /** What the client of such a trial believes in the end. */
  told(group: RouteGroup, trial: RouteTrial): Told;
  /** The words of its violation. */
  proof(group: RouteGroup, trial: RouteTrial, harm: Harm): Proof | undefined;
  /** Why the route cannot pass. */
  obstacles(group: RouteGroup): readonly string[];
  /** What one request writes. */
  footprints(group: RouteGroup): WatchedTables["footprints"];
  /** May a repeat run again? */
  repeatQuestions(group: RouteGroup): readonly Question[];
  /** Is a repeated call an effect? */
  callQuestions(group: RouteGroup): readonly Question[];
  /** Does unfinished work come back? */
  recoveryQuestions(groups: readonly RouteGroup[]): readonly Question[];
  /** When may a key end? The cells of these questions keep the run from passing. */
  keyLifeQuestions(groups: readonly RouteGroup[]): readonly Question[];
  /** Where defects can be planted. */
  places(recorded: RunHistory): readonly Place[];
}

export interface JourneyHistory extends History {
  readonly journeyJudge?: JourneyJudge;
}

/** Undefined: these scenarios have no route of a journey. Throws if they have one and no judge, which would hide it. */
export function journeyJudgeOf(scenarios: readonly JourneyHistory[]): JourneyJudge | undefined {
  const scenario = scenarios.find(hasRoutes);
  if (scenario && !scenario.journeyJudge) throw new Error("a history with a journey needs `withJourneyJudge`");
  return scenario?.journeyJudge;
}
