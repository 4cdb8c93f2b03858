/**
 * Finds race failures that share a cause. A route that fails a race with itself lacks a lock, so it also fails races
 * with other requests.
 */
import type { TrialFamily } from "../model/run/trial-identity.ts";
import { placeOfWrong } from "../model/run/wrong-place.ts";
import type { FailedRoute, ReportedTrial } from "./reported-route.ts";

/** The kinds of race, simplest first. A failure of one kind may explain failures of later kinds. */
export const RACES: readonly TrialFamily[] = ["duplicate-race", "route-race", "pair-race"];

export interface Race extends Pick<ReportedTrial, "family" | "partner" | "wrong"> {
  readonly route: string;
}

export function followsFromRace(one: FailedRoute, other: FailedRoute): boolean {
  if (one.identity === undefined || other.identity === undefined) return false;
  return isSameRace({ ...one.identity, route: one.name }, { ...other.identity, route: other.name });
}

/** Whether `simpler` is a simpler kind of race on one of the same routes, and both races harm the same place. */
export function isSameRace({ route, partner, family, wrong = [] }: Race, simpler: Race): boolean {
  const places = simpler.wrong?.map(placeOfWrong) ?? [];
  return (
    RACES.includes(simpler.family) &&
    RACES.indexOf(simpler.family) < RACES.indexOf(family) &&
    [route, partner].includes(simpler.route) &&
    wrong.some((one) => places.includes(placeOfWrong(one)))
  );
}
