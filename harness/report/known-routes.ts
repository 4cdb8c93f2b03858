/** Compares a failure of a journey with the known ones. */
import { placeOfWrong } from "../model/run/wrong-place.ts";
import {
  brokenPromise,
  type Defect,
  isAmong,
  isSame,
  type RouteViolation,
  type Seen,
  seenIn,
} from "./known-defects.ts";
import type { KnownFile } from "./known-file.ts";
import { unknownIn } from "./known-trials.ts";
import type { Report, ReportedViolation } from "./report.ts";
import { beyondKnownPlaces } from "./upgrade/known-places.ts";

/** Whether the known failures do not cover this violation. `others` are the journey failures of the same run. */
export function isNewOnRoute(
  violation: RouteViolation,
  earlier: readonly KnownFile[],
  others: readonly RouteViolation[] = [],
): boolean {
  return newOnRoute(violation, earlier, others).length > 0;
}

/** Returns the defects that are new. */
export function newOnRoute(
  violation: RouteViolation,
  earlier: readonly KnownFile[],
  others: readonly RouteViolation[],
): readonly Seen[] {
  const { route } = violation;
  const left = beyondKnownPlaces(violation, earlier, others);
  const [first] = left;
  if (first === undefined || !route?.identity?.wrong) return left;
  const trial = route.identity.name;
  return unknownOnRoute(violation, earlier).map((wrong) => ({ ...first, place: placeOfWrong(wrong), trial, wrong }));
}

export function unknownOnRoute({ invariant, route }: RouteViolation, earlier: readonly KnownFile[]): readonly string[] {
  const ofCheck = earlier.map((file) => ({
    ...file,
    failures: file.failures.filter((one) => one.invariant === invariant),
  }));
  return route?.identity ? unknownIn({ ...route.identity, route: route.name }, ofCheck) : [];
}

export function routeViolationsIn({ invariants }: Report): readonly ReportedViolation[] {
  return invariants
    .filter(({ verdict, level }) => verdict === "fail" && level === "must")
    .flatMap(({ violations }) => violations.filter(({ route }) => route));
}

/**
 * Whether a violation from a journey's run is known, for both failed trials and contract checks. `old` has the defects
 * that the merge base has too.
 */
export function isKnownIn(
  earlier: readonly KnownFile[],
  violation: ReportedViolation,
  old: readonly Defect[] = [],
): boolean {
  if (!violation.isOfJourney) return newOnRoute(violation, earlier, []).every((one) => isAmong(old, one));
  const broken = brokenPromise(violation);
  return isAmong(old, broken) || seenIn(earlier).some((then) => isSame(broken, then));
}
