/**
 * Compares a run with earlier reports of the same service. A team can then add the CI check to a service that already
 * fails: only new violations fail the run.
 */

import { grouped } from "../core/grouped.ts";
import { reasonIdentity } from "../model/run/older-files.ts";
import { placeOfWrong } from "../model/run/wrong-place.ts";
import type { KnownFailure, KnownFile } from "./known-file.ts";
import { isFixedIn, trialFailuresIn, triedIn, unknownIn } from "./known-trials.ts";
import { type Report, type ReportedViolation, VIOLATIONS_LISTED_MAX } from "./report.ts";
import type { FailedRoute } from "./reported-route.ts";

type Known = NonNullable<Report["known"]>;
type Defect = Known["new"][number];

/** A defect, with the extra fields that the comparison needs. */
interface Seen extends Defect {
  /** The harm of the violation itself. */
  readonly harm?: string | undefined;
  /** What an earlier release called its route. */
  readonly formerName?: string | undefined;
  /** An entry with `trials` can name it. */
  readonly hasTrial?: true;
  /** The indexes of its possible causes in the report. */
  readonly causes: readonly number[];
}

export function comparedWith(report: Report, files: readonly (Report | KnownFile)[]): Known {
  const earlier = files.map(shortFormOf);
  const known = seenIn(earlier);
  const found = defectsIn(report);
  const matched = found.filter((one) => known.some((other) => isSame(one, other)));
  const knownCauses = new Set(matched.flatMap(({ causes }) => (causes.length === 1 ? causes : [])));
  // A check that no earlier run made can find a known defect once more.
  const isFoundAgain = (one: Seen): boolean =>
    one.causes.length > 0 &&
    one.causes.every((cause) => knownCauses.has(cause)) &&
    !earlier.some((then) => isChecked(then, one));
  const ofRoutes = routeViolationsIn(report);
  const fresh = withoutRepetitions([
    ...found.filter((one) => one.place === undefined && !matched.includes(one) && !isFoundAgain(one)),
    ...ofRoutes.flatMap((one) => newOnRoute(one, earlier, ofRoutes)),
  ]);
  const isCoarse = ofRoutes.some(
    (one) => unknownOnRoute(one, earlier).length > 0 && newOnRoute(one, earlier, ofRoutes).length === 0,
  );
  const fixed = earlier.flatMap(({ failures }) => failures).flatMap((one) => fixedPartsOf(one, report));
  return {
    result: resultOf(report, earlier, fresh),
    new: fresh,
    fixed: withoutRepetitions(fixed),
    ...(isCoarse && { isCoarse }),
  };
}

/** What the run has tested of this entry, and has not found. */
export function fixedPartsOf(entry: KnownFailure, report: Report): readonly Seen[] {
  const { invariant, operation, cause, trials, wrong = [], scenarios } = entry;
  if (trials === undefined) {
    const found = defectsIn(report);
    return partsOf(entry).filter((one) => isTestedIn(report, one) && !found.some((two) => isSameDeed(one, two)));
  }
  const [scenario = ""] = scenarios;
  const place = entry.place ?? placeOfWrong(wrong[0] ?? "");
  const defect = { invariant, scenario, operation, cause, place, trial: trials[0], causes: [] };
  return isTestedIn(report, defect) && isFixedIn(report, entry) ? [defect] : [];
}

/** This defect fails a run whatever its cause is, and whatever the other scenarios show. */
export function isCertainlyNew(defect: Defect, earlier: readonly KnownFile[]): boolean {
  const failures = earlier.flatMap((one) => one.failures);
  const isListed = failures.some(
    (one) => one.invariant === defect.invariant && one.scenarios.includes(defect.scenario),
  );
  return !isListed && (failures.length === 0 || earlier.some((then) => isChecked(then, defect)));
}

/** `others`: the failures of journeys in the same run. */
export function isNewOnRoute(
  violation: RouteViolation,
  earlier: readonly KnownFile[],
  others: readonly RouteViolation[] = [],
): boolean {
  return newOnRoute(violation, earlier, others).length > 0;
}

export type RouteViolation = Pick<ReportedViolation, "invariant" | "scenario" | "route" | "harm">;

/** An entry without `trials` is of an earlier release. It covers a place and a harm for all trials of its `cause`. */
function newOnRoute(
  violation: RouteViolation,
  earlier: readonly KnownFile[],
  others: readonly RouteViolation[],
): readonly Seen[] {
  const { route } = violation;
  const coarse = seenIn(earlier);
  const beyond = (known: readonly Seen[], one = violation) =>
    defectsOnRoute(one).filter((now) => !known.some((then) => isSame(now, then)));
  if (!route?.identity?.wrong)
    return beyond([...coarse, ...earlier.flatMap(({ failures }) => failures).flatMap(coarsened)]);
  const [first] = beyond(coarse);
  const wasSkipped = others.some(
    (one) => one.route && endedTrials(one.route, route) && beyond(coarse, one).length === 0,
  );
  if (first === undefined || wasSkipped) return [];
  const trial = route.identity.name;
  return unknownOnRoute(violation, earlier).map((wrong) => ({ ...first, place: placeOfWrong(wrong), trial, wrong }));
}

function unknownOnRoute({ route }: RouteViolation, earlier: readonly KnownFile[]): readonly string[] {
  return route?.identity ? unknownIn({ ...route.identity, route: route.name }, earlier) : [];
}

/** After that failure, earlier releases did not play this trial, so their files cannot have it. */
function endedTrials(failure: FailedRoute, { name, partners, disturbance, identity }: FailedRoute): boolean {
  const [family, later] = [failure.identity?.family, identity?.family];
  if (family === later || ![name, ...partners].includes(failure.name)) return false;
  const isRace =
    (disturbance === "race" && later !== "limit") || disturbance === "order" || identity?.hasDuplicate === true;
  return family === "repeat" || ((family === "duplicate-race" || family === "job-race") && isRace);
}

/** For a history of an earlier release, whose trials have no names. */
function coarsened({ invariant, operation, cause, wrong = [], scenarios }: KnownFailure): readonly Seen[] {
  return wrong.flatMap((one) => partsOf({ invariant, operation, cause, place: placeOfWrong(one), scenarios }));
}

function routeViolationsIn({ invariants }: Report): readonly ReportedViolation[] {
  return invariants
    .filter(({ verdict, level }) => verdict === "fail" && level === "must")
    .flatMap(({ violations }) => violations.filter(({ route }) => route));
}

function defectsOnRoute({ invariant, scenario, route, harm }: RouteViolation): readonly Seen[] {
  return (route?.places ?? []).map((place) => ({
    invariant,
    scenario,
    operation: route?.name,
    ...(route?.formerName !== undefined && { formerName: route.formerName }),
    place,
    harm,
    cause: route?.disturbance,
    ...(route?.identity?.wrong && { hasTrial: true }),
    causes: [],
  }));
}

function seenIn(files: readonly KnownFile[]): readonly Seen[] {
  return files.flatMap(({ failures }) => failures).flatMap((one) => (one.trials ? [] : partsOf(one)));
}

function partsOf({ invariant, operation, place, harm, cause, scenarios }: KnownFailure): readonly Seen[] {
  const named = { ...(operation && { operation }), ...(cause && { cause }), ...(place && { place }) };
  return scenarios.map((scenario): Seen => ({ invariant, scenario, ...named, harm, causes: [] }));
}

export function isTestedIn(report: Report, defect: Defect): boolean {
  return isChecked({ checked: checkedIn(report) }, defect) && isTested(report, defect);
}

/** `--route` and `--shard` leave routes out. */
function isTested({ routes }: Report, { operation }: Defect): boolean {
  if (routes === undefined || operation === undefined) return true;
  return routes.some(
    (one) =>
      [one.route, ...one.operations].includes(operation) && (one.result !== "skip" || one.repeat) && !one.obstacles,
  );
}

/** One short file for all of them. It is sorted, so that a new version differs only where the failures do. */
export function knownFileOf(files: readonly (Report | KnownFile)[]): KnownFile {
  const all = files.map(shortFormOf);
  const union = (namesOf: (file: KnownFile) => readonly string[] | undefined): string[] =>
    sorted(all.flatMap((one) => namesOf(one) ?? []));
  const alike = grouped(
    all.flatMap(({ failures }) => failures),
    ({ invariant, operation, harm, cause, place, family, wrong, mayVary, trials }) =>
      JSON.stringify([invariant, operation, ...(trials ? [family, wrong, mayVary] : [harm, cause, place])]),
  );
  const routes = union(({ tried = {} }) => Object.keys(tried));
  return {
    format: 1,
    failures: sorted([...alike.keys()]).flatMap((name) => {
      const same = alike.get(name) ?? [];
      const first = same.find(({ place }) => place !== undefined) ?? same[0];
      if (first === undefined) return [];
      const notes = [...new Set(same.flatMap(({ note }) => note ?? []))];
      return {
        ...first,
        ...(first.trials && { trials: sorted(same.flatMap(({ trials = [] }) => trials)) }),
        scenarios: sorted(same.flatMap(({ scenarios }) => scenarios)),
        ...(notes.length > 0 && { note: notes.join("; ") }),
      };
    }),
    ...(routes.length > 0 && {
      tried: Object.fromEntries(routes.map((route) => [route, union(({ tried }) => tried?.[route])])),
    }),
    inconclusive: {
      scenarios: union((one) => one.inconclusive?.scenarios),
      reasons: union((one) => one.inconclusive?.reasons),
    },
    ...(all.every(({ checked }) => checked !== undefined) && {
      checked: {
        invariants: union((one) => one.checked?.invariants),
        scenarios: union((one) => one.checked?.scenarios),
      },
    }),
  };
}

function sorted(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

function shortFormOf(file: Report | KnownFile): KnownFile {
  if (!("verdict" in file)) return file;
  const ofTrials = trialFailuresIn(file);
  const others = defectsIn(file).filter(({ hasTrial }) => !hasTrial);
  return {
    format: 1,
    failures: [
      ...others.map(({ invariant, operation, place, harm, cause, scenario }) => ({
        invariant,
        operation,
        place,
        harm,
        cause,
        scenarios: [scenario],
      })),
      ...ofTrials,
    ],
    tried: triedIn(file, ofTrials),
    inconclusive: { scenarios: idsOf(file.scenarios, "inconclusive"), reasons: file.reasons },
    checked: checkedIn(file),
  };
}

function checkedIn({ invariants, scenarios }: Report): KnownFile["checked"] {
  return { invariants: idsOf(invariants, "pass", "fail", "inconclusive"), scenarios: idsOf(scenarios, "pass", "fail") };
}

function idsOf(all: readonly { id: string; verdict: Report["verdict"] }[], ...verdicts: Report["verdict"][]): string[] {
  return all.flatMap(({ id, verdict }) => (verdicts.includes(verdict) ? id : []));
}

/** What fails a run: violations of a `must`. Ids, keys, and messages differ from run to run, so they do not count. */
function defectsIn({ causes = [], invariants, scenarios }: Report): readonly Seen[] {
  const broken = invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must");
  return broken.flatMap(({ id: invariant, violations }) => {
    if (violations.some(({ route }) => route)) return violations.flatMap(defectsOnRoute);
    const listed = violations.slice(0, VIOLATIONS_LISTED_MAX).map(({ id, scenario, operation, harm }): Seen => {
      const place = causes.findIndex(({ violation, consequences }) => violation === id || consequences.includes(id));
      // The leading violation of a cause differs from run to run. If the cause has no harm, only its invariant can name
      // it.
      const cause = causes[place]?.harm ?? causes[place]?.violation.replace(/\.\d+$/, "");
      return {
        invariant,
        scenario,
        ...(operation && { operation }),
        ...(cause && { cause }),
        harm,
        causes: place < 0 ? [] : [place],
      };
    });
    const places = new Set(listed.map(({ scenario }) => scenario));
    // A report lists only the first violations of an invariant, but every scenario that shows one.
    const unlisted = scenarios.filter(({ id, failed }) => failed.includes(invariant) && !places.has(id));
    const causesIn = (id: string) => causes.flatMap((cause, place) => (cause.scenarios?.includes(id) ? [place] : []));
    return [...listed, ...unlisted.map(({ id }): Seen => ({ invariant, scenario: id, causes: causesIn(id) }))];
  });
}

/** Releases group violations differently, so another cause counts only if the violation itself does another harm. */
function isSame(now: Seen, then: Seen): boolean {
  if (now.place !== undefined) return isSameDeed(now, then) && isAlike(now.harm, then.harm);
  return isSameDeed(now, then) && (now.harm === undefined || now.harm === then.harm || isAlike(now.cause, then.cause));
}

function isSameDeed(one: Seen, other: Seen): boolean {
  return (
    one.invariant === other.invariant &&
    one.scenario === other.scenario &&
    isAlike(one.operation, other.operation, one.formerName ?? other.formerName) &&
    isAlike(one.place, other.place) &&
    ((one.place ?? other.place) === undefined || isAlike(one.cause, other.cause))
  );
}

/** Older reports do not name the operation, and unlisted violations have neither. */
function isAlike(one: string | undefined, other: string | undefined, formerName?: string): boolean {
  return one === undefined || other === undefined || one === other || [one, other].includes(formerName ?? "");
}

function isChecked({ checked }: Pick<KnownFile, "checked">, { scenario, invariant }: Defect): boolean {
  return checked === undefined || (checked.invariants.includes(invariant) && checked.scenarios.includes(scenario));
}

/** A check that was already inconclusive in an earlier run does not affect the result. */
function resultOf(report: Report, earlier: readonly KnownFile[], fresh: readonly Defect[]): Report["verdict"] {
  if (report.verdict !== "fail" && report.verdict !== "inconclusive") return report.verdict;
  if (report.verdict === "fail" && fresh.length > 0) return "fail";
  const wasOpen = (id: string): boolean =>
    earlier.some(({ failures, inconclusive }) =>
      [...failures, inconclusive].some((one) => one?.scenarios.includes(id)),
    );
  const knownReasons = earlier.flatMap(({ inconclusive }) => inconclusive?.reasons ?? []).map(reasonIdentity);
  const isOpen =
    report.attempts === 0 ||
    report.routes?.some(({ obstacles }) => obstacles) ||
    report.reasons.some((reason) => !knownReasons.includes(reasonIdentity(reason))) ||
    report.scenarios.some(({ id, verdict }) => verdict === "inconclusive" && !wasOpen(id)) ||
    report.scenarios.some(({ skipKind }) => skipKind === "bail");
  return isOpen ? "inconclusive" : "pass";
}

function withoutRepetitions(seen: readonly Seen[]): Defect[] {
  const defects = seen.map(({ harm: _harm, causes: _causes, formerName: _name, hasTrial: _has, ...defect }) => defect);
  return [...new Map(defects.map((one) => [JSON.stringify(one), one])).values()];
}
