/**
 * The known failures of journeys. An entry covers its trials on its route, as long as nothing else is wrong. A full run
 * has more trials than a quick one, so the entry also covers a trial that never ran before if it does the same harm.
 */

import { routeAt } from "../model/run/outbound.ts";
import { partnerIn, RACE_AT_LIMIT, RACE_IN_ROUTE, raceWith } from "../model/run/trial-identity.ts";
import { placeOfWrong, RESPONSE } from "../model/run/wrong-place.ts";
import type { KnownFailure, KnownFile } from "./known-file.ts";
import type { Report } from "./report.ts";
import type { ReportedTrial } from "./reported-route.ts";
import type { ToldCause } from "./reporters/failures/told-causes.ts";
import { isSameRace, RACES } from "./same-race.ts";
import { singlePlaysIn } from "./single-plays.ts";

/**
 * The names of two trials that can be the same race. Two plain requests exceed a limit if their amounts are large
 * enough. A quick run stops at the first failed race, so the schedule decides which name a known failure gets.
 */
const SAME_RACE = [RACE_IN_ROUTE.name, RACE_AT_LIMIT.name];

export interface PlayedTrial extends ReportedTrial {
  readonly route: string;
}

/** The wrong results of this trial that no known failure covers. */
export function unknownIn(trial: PlayedTrial, files: readonly KnownFile[]): readonly string[] {
  const { route, name, family, wrong = [] } = trial;
  const entries = files.flatMap(({ failures }) => failures).filter(({ trials }) => trials);
  const ofRoute = entries.filter(({ operation }) => operation === route);
  const names = SAME_RACE.includes(name) ? SAME_RACE : [name];
  const own = entriesOf(route, files).filter(({ trials }) => trials?.some((one) => names.includes(one)));
  const followsFrom = ({ operation = "", family: ofEntry, wrong: known }: KnownFailure): boolean =>
    ofEntry !== undefined &&
    isSameRace(trial, { route: operation, family: ofEntry, wrong: known }) &&
    !wasTried(operation === route ? trial : mirrored(trial), files);
  if (own.length === 0 && entries.some(followsFrom)) return [];
  const covering = wasTried(trial, files) ? own : [...own, ...ofRoute.filter((one) => one.family === family)];
  // A trial that used a breakpoint both then and now is deterministic, so `mayVary` does not apply.
  const isHeld = trial.mayVary === undefined && own.some(({ mayVary }) => mayVary === undefined);
  const unknown = wrong.filter((one) => {
    const ofLabel = covering.filter((entry) => (isHeld ? entry.wrong?.includes(one) : covers(entry, one)));
    const coversAny = ofLabel.some(({ columns, mayVary }) => columns === undefined || (mayVary && !isHeld));
    return ofLabel.length === 0 || (!coversAny && hasNewColumn(trial, placeOfWrong(one), ofLabel));
  });
  // A race of two routes can be reported under either route, with different harm. For example, if an order is paid by
  // wallet and by card at once, one route reports an extra debit and the other an extra charge. So if the known failure
  // was saved under the other route, different harm can still count as known.
  const isOfPartner = own.length > 0 && !own.some((entry) => ofRoute.includes(entry));
  const hasAllKnownHarm = own.every((entry) => entry.wrong?.every((one) => wrong.includes(one)));
  return isOfPartner && !hasAllKnownHarm
    ? unknown.filter((one) => isNewTable(placeOfWrong(one), trial, files))
    : unknown;
}

/** Whether the trial harms a column of `place` that these entries lack. In a burst, chance decides the columns. */
function hasNewColumn(trial: PlayedTrial, place: string, entries: readonly KnownFailure[]): boolean {
  const ofPlace = ({ columns = [] }: Pick<KnownFailure, "columns">) =>
    columns.filter((one) => one.startsWith(`${place}.`));
  const [now, known] = [ofPlace(trial), entries.map(ofPlace)];
  if (trial.mayVary || now.every((column) => known.flat().includes(column))) return false;
  // Either request of a race may lose its own columns, and a quick run stops at the first that does.
  const hasTwoSides = trial.family === "route-race" || trial.family === "pair-race";
  return !hasTwoSides || known.some((columns) => columns.every((column) => now.includes(column)));
}

/**
 * Whether `place` is a table that neither of the two racing routes wrote when the known failures were saved. It is
 * false for an outgoing call, because the files of known failures do not list calls.
 */
function isNewTable(place: string, { route, partner = route }: PlayedTrial, files: readonly KnownFile[]): boolean {
  const saved = files.flatMap(({ routes }) => [route, partner].flatMap((one) => routes[one] ?? []));
  return isStored(place) && saved.length > 0 && !saved.some(({ writes }) => writes.includes(place));
}

export function isStored(place: string): boolean {
  return place !== RESPONSE && !routeAt(place).dependency;
}

/** The known failures of a route, including its races that were saved under the other route. */
export function entriesOf(route: string, files: readonly KnownFile[]): readonly KnownFailure[] {
  return files.flatMap(({ failures }) => failures.flatMap(sidesOf)).filter(({ operation }) => operation === route);
}

export function failingRoutesIn({ failures }: KnownFile): readonly string[] {
  return failures.flatMap(sidesOf).flatMap(({ operation }) => operation ?? []);
}

/**
 * Returns a known failure. For a race of route A with route B, it also returns the same failure as a race of B with A,
 * because a run may report the race under either route.
 */
export function sidesOf(entry: KnownFailure): readonly KnownFailure[] {
  const { operation, family, trials = [] } = entry;
  if (family !== "pair-race" || operation === undefined) return [entry];
  return [
    entry,
    ...trials.map((name) => ({ ...entry, operation: partnerIn(name), trials: [raceWith(operation).name] })),
  ];
}

/** Builds a known-failure entry for each failed trial, and for each unconfirmed wrong trial that belongs to it. */
export function trialFailuresIn(report: Report, causes: readonly ToldCause[] = []): readonly KnownFailure[] {
  const singlePlays = singlePlaysIn(report);
  const violations = report.invariants.flatMap((one) =>
    one.verdict === "fail" && one.level === "must" ? one.violations : [],
  );
  return violations.flatMap(({ id, invariant, scenario, harm, route }) => {
    if (!route?.identity?.wrong) return [];
    const { identity, disturbance: cause, name: operation } = route;
    const others = singlePlays.flatMap(({ trial, owner }) => (owner.id === id ? trial : []));
    const finding = causes.find((one) => [one.lead, ...one.others].some((member) => member.id === id))?.id;
    return [identity, ...others].map(({ family, name, wrong = [], columns, mayVary }, index) => ({
      invariant,
      operation,
      ...(index === 0 && { place: route.places[0], harm }),
      cause,
      family,
      trials: [name],
      wrong,
      ...(columns && { columns }),
      ...(mayVary && { mayVary }),
      scenarios: [scenario],
      ...(finding && { finding }),
    }));
  });
}

/** By route: the trials that ran, and that its known failures would otherwise cover as untried. */
export function triedIn(report: Report, failures: readonly KnownFailure[]): KnownFile["tried"] {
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

/**
 * Lists the trials that this run has played for `route`. A race with `route` that was played as a trial of the other
 * route counts only if it passed, because the same race can show different harm for each of its two routes.
 */
function retestedIn(report: Report, route: string | undefined): readonly string[] {
  const played = playedIn(report);
  const failures = trialFailuresIn(report);
  const hasPassed = (race: PlayedTrial): boolean =>
    !failures.some(({ operation, trials }) => operation === race.route && trials?.includes(race.name)) &&
    !report.routes?.some((row) => row.route === race.route && row.obstacles);
  const ofPartners = played.filter((one) => one.partner && one.partner === route && hasPassed(one)).map(mirrored);
  return [...played.filter((one) => one.route === route), ...ofPartners].map(({ name }) => name);
}

function playedIn({ routes = [] }: Report): readonly PlayedTrial[] {
  return routes.flatMap(({ route, trials = [] }) => trials.map((one) => ({ ...one, route })));
}

/**
 * Whether a known failure is fixed. If its route no longer fails, one passed trial of the entry is enough, because a
 * repair may remove trials. Otherwise all must pass, because the route's failure may have ended them early.
 */
export function isFixedIn(report: Report, entry: KnownFailure): boolean {
  const { operation, trials = [] } = entry;
  const passed = passedIn(report, operation);
  const isPassed = (name: string): boolean => passed.includes(name);
  return failuresOn(report, operation).length > 0 ? trials.every(isPassed) : trials.some(isPassed);
}

/** The trials that passed, or that show the entry's harm again. A trial with other harm may hide the entry's harm. */
export function decidedIn(report: Report, entry: KnownFailure): readonly string[] {
  const again = failuresOn(report, entry.operation).filter(({ wrong }) => wrong?.some((one) => covers(entry, one)));
  const played = retestedIn(report, entry.operation);
  const foundAgain = again.flatMap(({ trials = [] }) => trials).filter((name) => played.includes(name));
  return [...passedIn(report, entry.operation), ...foundAgain];
}

/** The route's passed trials. Empty if any trial is undecided, because the report has no stable name for that one. */
function passedIn(report: Report, route: string | undefined): readonly string[] {
  const { cells = [], trials = [] } = report.routes?.find((row) => row.route === route) ?? {};
  if (cells.some((cell) => cell.trials.some(({ result }) => result === "undecided"))) return [];
  const wrong = [
    ...failuresOn(report, route).flatMap((one) => one.trials ?? []),
    ...trials.flatMap((one) => (one.wrong ? one.name : [])),
  ];
  return retestedIn(report, route).filter((name) => !wrong.includes(name));
}

function failuresOn(report: Report, route: string | undefined): readonly KnownFailure[] {
  return trialFailuresIn(report)
    .flatMap(sidesOf)
    .filter(({ operation }) => operation === route);
}

function covers({ wrong, mayVary }: KnownFailure, found: string): boolean {
  return Boolean(wrong?.includes(found) || mayVary?.includes(placeOfWrong(found)));
}

function wasTried(trial: PlayedTrial, files: readonly KnownFile[]): boolean {
  const lists = files.flatMap(({ tried }) => (tried[trial.route] ? [tried[trial.route]] : []));
  return lists.length === 0 || lists.some((names) => names?.includes(exactNameOf(trial)));
}

/** The same race, seen from its other route. */
function mirrored({ route, partner = route }: PlayedTrial): PlayedTrial {
  return { ...raceWith(route), route: partner };
}

function exactNameOf({ name, nth }: ReportedTrial): string {
  return nth === undefined ? name : `${name} #${nth}`;
}
