/**
 * The known failures of journeys. An entry covers its trials on its route, as long as nothing else is wrong. A full run
 * has more trials than a quick one, so the entry also covers a trial that never ran before if it does the same harm.
 */

import { raceWith } from "../model/run/trial-identity.ts";
import { placeOfWrong } from "../model/run/wrong-place.ts";
import type { KnownFailure, KnownFile } from "./known-file.ts";
import type { Report } from "./report.ts";
import type { ReportedTrial } from "./reported-route.ts";
import type { ToldCause } from "./reporters/failures/told-causes.ts";
import { isSameRace, RACES } from "./same-race.ts";

export interface PlayedTrial extends ReportedTrial {
  readonly route: string;
}

/** The wrong results of this trial that no known failure covers. */
export function unknownIn(trial: PlayedTrial, files: readonly KnownFile[]): readonly string[] {
  const { route, name, family, wrong = [] } = trial;
  const entries = files.flatMap(({ failures }) => failures).filter(({ trials }) => trials);
  const ofRoute = entries.filter(({ operation }) => operation === route);
  const own = ofRoute.filter(({ trials }) => trials?.includes(name));
  const followsFrom = ({ operation = "", family: ofEntry, wrong: known }: KnownFailure): boolean =>
    ofEntry !== undefined &&
    isSameRace(trial, { route: operation, family: ofEntry, wrong: known }) &&
    !wasTried(operation === route ? trial : mirrored(trial), files);
  if (own.length === 0 && entries.some(followsFrom)) return [];
  const covering = wasTried(trial, files) ? own : [...own, ...ofRoute.filter((one) => one.family === family)];
  // A trial that used a breakpoint both then and now is deterministic, so `mayVary` does not apply.
  const isHeld = trial.mayVary === undefined && own.some(({ mayVary }) => mayVary === undefined);
  return wrong.filter((one) => !covering.some((entry) => (isHeld ? entry.wrong?.includes(one) : covers(entry, one))));
}

/** Builds a known-failure entry for each failed trial, and for each unconfirmed wrong trial of the same family. */
export function trialFailuresIn(
  { invariants, routes = [] }: Report,
  causes: readonly ToldCause[] = [],
): readonly KnownFailure[] {
  const violations = invariants.flatMap((one) =>
    one.verdict === "fail" && one.level === "must" ? one.violations : [],
  );
  return violations.flatMap(({ id, invariant, scenario, harm, route }) => {
    if (!route?.identity?.wrong) return [];
    const { identity, disturbance: cause, name: operation } = route;
    const others = (routes.find((one) => one.route === operation)?.trials ?? []).filter(
      ({ family, wrong }) => family === identity.family && wrong,
    );
    const finding = causes.find((one) => [one.lead, ...one.others].some((member) => member.id === id))?.id;
    return [identity, ...others].map(({ family, name, wrong = [], mayVary }, index) => ({
      invariant,
      operation,
      ...(index === 0 && { place: route.places[0], harm }),
      cause,
      family,
      trials: [name],
      wrong,
      ...(mayVary && { mayVary }),
      scenarios: [scenario],
      ...(finding && { finding }),
    }));
  });
}

/** By route: the trials that ran, and that its known failures would otherwise cover as untried. */
export function triedIn(report: Report, failures: readonly KnownFailure[]): NonNullable<KnownFile["tried"]> {
  const played = playedIn(report);
  const all = [...played, ...played.filter(({ partner }) => partner).map(mirrored)];
  const mayCover = ({ family }: KnownFailure, trial: PlayedTrial): boolean =>
    family === trial.family ||
    (family !== undefined && RACES.includes(family) && RACES.indexOf(family) < RACES.indexOf(trial.family));
  const tried: Record<string, string[]> = {};
  for (const trial of all)
    if (failures.some((one) => one.operation === trial.route && mayCover(one, trial)))
      tried[trial.route] = [...(tried[trial.route] ?? []), exactNameOf(trial)];
  return tried;
}

export function playedIn({ routes = [] }: Report): readonly PlayedTrial[] {
  return routes.flatMap(({ route, trials = [] }) => trials.map((one) => ({ ...one, route })));
}

/** Whether the run executed one of the entry's trials, and none of them showed the entry's harm. */
export function isFixedIn(report: Report, entry: KnownFailure): boolean {
  const { operation, trials = [] } = entry;
  const isStillWrong = (now: KnownFailure): boolean =>
    now.operation === operation &&
    (now.trials ?? []).some((name) => trials.includes(name)) &&
    (now.wrong ?? []).some((one) => covers(entry, one));
  const isPlayed = playedIn(report).some(({ route, name }) => route === operation && trials.includes(name));
  return isPlayed && !trialFailuresIn(report).some(isStillWrong);
}

function covers({ wrong, mayVary }: KnownFailure, found: string): boolean {
  return Boolean(wrong?.includes(found) || mayVary?.includes(placeOfWrong(found)));
}

function wasTried(trial: PlayedTrial, files: readonly KnownFile[]): boolean {
  const lists = files.flatMap(({ tried }) => (tried?.[trial.route] ? [tried[trial.route]] : []));
  return lists.length === 0 || lists.some((names) => names?.includes(exactNameOf(trial)));
}

/** The same race, seen from its other route. */
function mirrored({ route, partner = route }: PlayedTrial): PlayedTrial {
  return { ...raceWith(route), route: partner };
}

function exactNameOf({ name, nth }: ReportedTrial): string {
  return nth === undefined ? name : `${name} #${nth}`;
}
