/**
 * The first release with journeys named no trials. Its known failures and its histories have only a route, a place, and
 * a harm, and the route may have a former name. Only a run shows which trials such an entry stands for, so it cannot be
 * converted when its file is read. `accept` replaces it by entries with trials.
 */
import { placeOfWrong } from "../../model/run/wrong-place.ts";
import {
  defectsOnRoute,
  isSame,
  isSameDeed,
  partsOf,
  type RouteViolation,
  type Seen,
  seenIn,
} from "../known-defects.ts";
import type { KnownFailure, KnownFile } from "../known-file.ts";
import type { FailedRoute } from "../reported-route.ts";

/**
 * The defects of a violation that are left after the comparison by place. An entry without `trials` covers one place
 * and harm for all trials of its `cause`. `others` are the journey failures of the same run.
 */
export function beyondKnownPlaces(
  violation: RouteViolation,
  files: readonly KnownFile[],
  others: readonly RouteViolation[],
): readonly Seen[] {
  const { route } = violation;
  const places = seenIn(files);
  if (!route?.identity?.wrong)
    return beyond([...places, ...files.flatMap(({ failures }) => failures).flatMap(placesOf)], violation);
  const wasSkipped = others.some(
    (one) => one.route && endedTrials(one.route, route) && beyond(places, one).length === 0,
  );
  return wasSkipped ? [] : beyond(places, violation);
}

/** Whether one of the violations shows the known failure, under any name of its route. The harm may differ. */
export function isFoundAmong(violations: readonly RouteViolation[], then: Seen): boolean {
  return violations.some((one) => defectsOnRoute(one).some((now) => isSameDeed(withTodaysName(then, one), now)));
}

function beyond(known: readonly Seen[], violation: RouteViolation): readonly Seen[] {
  const all = [...known, ...known.map((then) => withTodaysName(then, violation))];
  return defectsOnRoute(violation).filter((now) => !all.some((then) => isSame(now, then)));
}

/** Renames the entry for one violation only. Under today's name, it would also cover other routes' races with it. */
function withTodaysName(then: Seen, { route }: RouteViolation): Seen {
  return route?.alias !== undefined && then.operation === route.alias ? { ...then, operation: route.name } : then;
}

/** Whether that release skipped this trial after `failure`, so that its files cannot list it. */
function endedTrials(failure: FailedRoute, { name, partners, disturbance, identity }: FailedRoute): boolean {
  const [family, later] = [failure.identity?.family, identity?.family];
  if (family === later || ![name, ...partners].includes(failure.name)) return false;
  const isRace =
    (disturbance === "race" && later !== "limit") || disturbance === "order" || identity?.hasDuplicate === true;
  return family === "repeat" || ((family === "duplicate-race" || family === "job-race") && isRace);
}

/** The places of an entry with trials, to match a history that names no trials. */
function placesOf({ invariant, operation, cause, wrong = [], scenarios }: KnownFailure): readonly Seen[] {
  return wrong.flatMap((one) => partsOf({ invariant, operation, cause, place: placeOfWrong(one), scenarios }));
}
