/** Reads the trials of a failure from its saved history, and chooses the trials of one run that checks many such failures. */
import { readHistory } from "../../history/read-history.ts";
import { isGenerated } from "../../model/run/generated-plan.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteChoice, SavedFailures, SavedTrial } from "../../model/run/route-choice.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { cellsOfViolation } from "../../report/failure-cells.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { scenarioChoiceOf } from "../target/chosen-tests.ts";
import type { SavedCause } from "./recheck-outcome.ts";
import type { RecordedViolation } from "./recorded-violation.ts";

export interface SavedFailure extends SavedCause {
  readonly replay: RecordedViolation;
  readonly trials: readonly SavedTrial[];
  readonly journeys: readonly string[];
}

export async function savedRoutes(history: string): Promise<readonly RouteGroup[]> {
  return routeGroupsIn((await readHistory(history)).scenarios);
}

/**
 * Collects the trials that recheck a failure. Returns undefined for a `fuzz` sequence, and if the saved trials lack
 * names or scorecard cells. Such failures are replayed separately.
 */
export function savedFailureOf(replay: RecordedViolation, groups: readonly RouteGroup[]): SavedFailure | undefined {
  const { report, violation } = replay;
  const others = toldCauses(report).find(({ lead }) => lead.id === violation.id)?.others ?? [];
  const violations = [violation, ...others];
  const ofTrials = violations.filter(({ isOfJourney }) => !isOfJourney);
  const trials = ofTrials.flatMap((one) => savedTrialOf(one, report, groups) ?? []);
  const own = groups.filter(({ facts }) => violations.some(({ operation }) => operation === facts.route));
  if (trials.length < ofTrials.length || own.length === 0 || !report.routes?.some(({ cells }) => cells))
    return undefined;
  return { replay, report, violations, trials, journeys: own.map(({ facts }) => facts.journey) };
}

export async function recheckOfAll(all: readonly SavedFailure[], times: number): Promise<RouteChoice> {
  const broken = all.flatMap(({ violations }) => violations).filter(({ isOfJourney }) => isOfJourney);
  const again = {
    failures: all.map(({ trials }) => trials),
    checkedRoutes: [...new Set(broken.flatMap(({ operation }) => operation ?? []))],
    journeys: all.flatMap(({ journeys }) => journeys),
    times,
  };
  return recheckChoice(again, [...new Set(broken.map(({ scenario }) => scenario))]);
}

/** `checks` are the ids of the contract's scenarios that `again.checkedRoutes` get. */
export async function recheckChoice(again: SavedFailures, checks: readonly string[]): Promise<RouteChoice> {
  return { again, ...(checks.length > 0 && { scenarios: await scenarioChoiceOf({ only: checks }) }) };
}

export function savedTrialOf(
  violation: ReportedViolation,
  report: Report,
  groups: readonly RouteGroup[],
): SavedTrial | undefined {
  if (violation.route?.identity === undefined) return undefined;
  const {
    name: route,
    partners,
    trial: words,
    identity: { name, wrong = [] },
  } = violation.route;
  // Finds the trial by the longest matching prefix, because the report may append text to a trial's description.
  const [found] = groups
    .filter(({ facts }) => facts.route === route)
    .flatMap((group) => group.trials.map((trial: ConfirmedTrial) => ({ group, trial })))
    .filter(({ trial }) => trial.plan && trial.end.identity?.name === name && words.startsWith(trial.words))
    .sort((one, other) => other.trial.words.length - one.trial.words.length);
  const plan = found?.trial.plan;
  if (found === undefined || plan === undefined || isGenerated(plan)) return undefined;
  const {
    name: request,
    facts: { journey },
  } = found.group;
  return { journey, route, request, partners, plan, name, wrong, cells: cellsOfViolation(report, violation) };
}
