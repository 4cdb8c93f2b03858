/**
 * Extracts comparable defects from a report or a file of known failures, without the details that vary between runs.
 */
import type { KnownFailure, KnownFile } from "./known-file.ts";
import { type Report, type ReportedViolation, VIOLATIONS_LISTED_MAX } from "./report.ts";

export type Defect = NonNullable<Report["known"]>["new"][number];

/** A defect, with the extra fields that the comparison needs. */
export interface Seen extends Defect {
  /** The harm of this violation, which may differ from the harm of its cause. */
  readonly harm?: string | undefined;
  /** For a race between two routes: the other route. An earlier run may have saved this defect under that route. */
  readonly partner?: string | undefined;
  /** A known failure with `trials` can identify this defect. */
  readonly hasTrial?: true;
  /** The indexes in `Report.causes` of the causes that may explain this defect. */
  readonly causes: readonly number[];
}

export type RouteViolation = Pick<ReportedViolation, "invariant" | "scenario" | "route" | "harm">;

/**
 * Lists the violations of mandatory (`must`) invariants as defects. Drops ids, keys, and messages, which vary between
 * runs.
 */
export function defectsIn({ causes = [], invariants, scenarios }: Report): readonly Seen[] {
  const broken = invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must");
  return broken.flatMap(({ id: invariant, violations }) => {
    if (violations.some(({ route }) => route)) return violations.flatMap(defectsOnRoute);
    if (violations.some(({ isOfJourney }) => isOfJourney)) return violations.map(brokenPromise);
    const listed = violations.slice(0, VIOLATIONS_LISTED_MAX).map(({ id, scenario, operation, harm }): Seen => {
      const place = causes.findIndex(({ violation, consequences }) => violation === id || consequences.includes(id));
      // Names the cause by its harm, or else by its invariant, because its main violation differs from run to run.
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
    // Also finds failed scenarios without a listed violation, because a report lists only the first few violations per
    // invariant.
    const unlisted = scenarios.filter(({ id, failed }) => failed.includes(invariant) && !places.has(id));
    const causesIn = (id: string) => causes.flatMap((cause, place) => (cause.scenarios?.includes(id) ? [place] : []));
    return [...listed, ...unlisted.map(({ id }): Seen => ({ invariant, scenario: id, causes: causesIn(id) }))];
  });
}

export function brokenPromise({ invariant, scenario, operation, differs }: ReportedViolation): Seen {
  return { invariant, scenario, operation, differs, causes: [] };
}

export function defectsOnRoute({ invariant, scenario, route, harm }: RouteViolation): readonly Seen[] {
  return (route?.places ?? []).map((place) => ({
    invariant,
    scenario,
    operation: route?.name,
    partner: route?.identity?.partner,
    place,
    harm,
    cause: route?.disturbance,
    ...(route?.identity?.wrong && { hasTrial: true }),
    causes: [],
  }));
}

export function seenIn(files: readonly KnownFile[]): readonly Seen[] {
  return files.flatMap(({ failures }) => failures).flatMap((one) => (one.trials ? [] : partsOf(one)));
}

export function partsOf({
  invariant,
  operation,
  place,
  harm,
  cause,
  differs,
  scenarios,
}: KnownFailure): readonly Seen[] {
  const named = {
    ...(operation && { operation }),
    ...(cause && { cause }),
    ...(place && { place }),
    ...(differs && { differs }),
  };
  return scenarios.map((scenario): Seen => ({ invariant, scenario, ...named, harm, causes: [] }));
}

/**
 * Whether a current defect matches a known one. Runs can group violations differently, so a different cause matters
 * only if the violation's own harm differs too.
 */
export function isSame(now: Seen, then: Seen): boolean {
  if (now.place !== undefined) return isSameDeed(now, then) && isAlike(now.harm, then.harm);
  return isSameDeed(now, then) && (now.harm === undefined || now.harm === then.harm || isAlike(now.cause, then.cause));
}

/** Whether `defects` contains `defect`. Both must come from the same run. */
export function isAmong(defects: readonly Defect[], defect: Defect): boolean {
  const fields = ["invariant", "scenario", "operation", "trial", "wrong", "differs"] as const;
  return defects.some((one) => fields.every((field) => one[field] === defect[field]));
}

export function isSameDeed(one: Seen, other: Seen): boolean {
  return (
    one.invariant === other.invariant &&
    one.scenario === other.scenario &&
    (isAlike(one.operation, other.operation) ||
      isAlike(one.partner ?? one.operation, other.partner ?? other.operation)) &&
    isAlike(one.place, other.place) &&
    isAlike(one.differs, other.differs) &&
    ((one.place ?? other.place) === undefined || isAlike(one.cause, other.cause))
  );
}

/** A missing value matches anything. A violation that its report does not list has no operation and no cause. */
function isAlike(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other;
}

export function isTestedIn(report: Report, defect: Defect): boolean {
  return isChecked({ checked: checkedIn(report) }, defect) && isTested(report, defect);
}

/** Whether the run tested the defect's route, which `--route` or `--shard` may have excluded. */
function isTested({ routes }: Report, { operation }: Defect): boolean {
  if (routes === undefined || operation === undefined) return true;
  return routes.some(
    (one) =>
      [one.route, ...one.operations].includes(operation) && (one.result !== "skip" || one.repeat) && !one.obstacles,
  );
}

export function isChecked({ checked }: Pick<KnownFile, "checked">, { scenario, invariant }: Defect): boolean {
  return checked === "all" || (checked.invariants.includes(invariant) && checked.scenarios.includes(scenario));
}

export function checkedIn({ invariants, scenarios }: Report): Exclude<KnownFile["checked"], "all"> {
  return { invariants: idsOf(invariants, "pass", "fail", "inconclusive"), scenarios: idsOf(scenarios, "pass", "fail") };
}

export function idsOf(
  all: readonly { id: string; verdict: Report["verdict"] }[],
  ...verdicts: Report["verdict"][]
): string[] {
  return all.flatMap(({ id, verdict }) => (verdicts.includes(verdict) ? id : []));
}
