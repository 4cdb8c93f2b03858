/**
 * Compares a run with earlier reports of the same service. A team can then add the CI check to a service that already
 * fails: only new violations fail the run.
 */

import { grouped } from "../core/grouped.ts";
import { reasonIdentity } from "../model/run/older-files.ts";
import type { KnownFile } from "./known-file.ts";
import { type Report, type ReportedViolation, VIOLATIONS_LISTED_MAX } from "./report.ts";

type Known = NonNullable<Report["known"]>;
type Defect = Known["new"][number];

/** A defect, with the extra fields that the comparison needs. */
interface Seen extends Defect {
  /** The harm of the violation itself. */
  readonly harm?: string | undefined;
  /** What an earlier release called its route. */
  readonly formerName?: string | undefined;
  /** The indexes of its possible causes in the report. */
  readonly causes: readonly number[];
}

export function comparedWith(report: Report, files: readonly (Report | KnownFile)[]): Known {
  const earlier = files.map(shortFormOf);
  const known = seenIn(earlier);
  const now = shortFormOf(report);
  const found = defectsIn(report);
  const matched = found.filter((one) => known.some((other) => isSame(one, other)));
  const knownCauses = new Set(matched.flatMap(({ causes }) => (causes.length === 1 ? causes : [])));
  // A check that no earlier run made can find a known defect once more.
  const isFoundAgain = (one: Seen): boolean =>
    one.causes.length > 0 &&
    one.causes.every((cause) => knownCauses.has(cause)) &&
    !earlier.some((then) => isChecked(then, one));
  const fresh = withoutRepetitions(found.filter((one) => !matched.includes(one) && !isFoundAgain(one)));
  return {
    result: resultOf(report, earlier, fresh),
    new: fresh,
    fixed: withoutRepetitions(
      known.filter((one) => isChecked(now, one) && isTested(report, one) && !found.some((two) => isSameDeed(one, two))),
    ),
  };
}

/** This defect fails a run whatever its cause is, and whatever the other scenarios show. */
export function isCertainlyNew(defect: Defect, earlier: readonly KnownFile[]): boolean {
  const failures = earlier.flatMap((one) => one.failures);
  const isListed = failures.some(
    (one) => one.invariant === defect.invariant && one.scenarios.includes(defect.scenario),
  );
  return !isListed && (failures.length === 0 || earlier.some((then) => isChecked(then, defect)));
}

/** A failure of a journey is new if it harms a place that no known failure of its route and its kind of trial does. */
export function isNewOnRoute(violation: RouteViolation, earlier: readonly KnownFile[]): boolean {
  return defectsOnRoute(violation).some((one) => !seenIn(earlier).some((other) => isSame(one, other)));
}

type RouteViolation = Pick<ReportedViolation, "invariant" | "scenario" | "route" | "harm">;

function defectsOnRoute({ invariant, scenario, route, harm }: RouteViolation): readonly Seen[] {
  return (route?.places ?? []).map((place) => ({
    invariant,
    scenario,
    operation: route?.name,
    ...(route?.formerName !== undefined && { formerName: route.formerName }),
    place,
    harm,
    cause: route?.disturbance,
    causes: [],
  }));
}

function seenIn(files: readonly KnownFile[]): readonly Seen[] {
  return files
    .flatMap(({ failures }) => failures)
    .flatMap(({ scenarios, note: _note, ...rest }) =>
      scenarios.map((scenario): Seen => ({ ...rest, scenario, causes: [] })),
    );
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
    ({ invariant, operation, harm, cause, place }) => JSON.stringify([invariant, operation, harm, cause, place]),
  );
  return {
    format: 1,
    failures: sorted([...alike.keys()]).flatMap((name) => {
      const same = alike.get(name) ?? [];
      const first = same.find(({ note }) => note !== undefined) ?? same[0];
      return first === undefined ? [] : { ...first, scenarios: sorted(same.flatMap(({ scenarios }) => scenarios)) };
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
  const idsOf = (kind: "scenarios" | "invariants", ...verdicts: Report["verdict"][]): string[] =>
    file[kind].flatMap(({ id, verdict }) => (verdicts.includes(verdict) ? id : []));
  return {
    format: 1,
    failures: defectsIn(file).map(({ scenario, causes: _causes, formerName: _name, ...rest }) => ({
      ...rest,
      scenarios: [scenario],
    })),
    inconclusive: { scenarios: idsOf("scenarios", "inconclusive"), reasons: file.reasons },
    checked: {
      invariants: idsOf("invariants", "pass", "fail", "inconclusive"),
      scenarios: idsOf("scenarios", "pass", "fail"),
    },
  };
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

function isChecked({ checked }: KnownFile, { scenario, invariant }: Defect): boolean {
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
  const defects = seen.map(({ harm: _harm, causes: _causes, formerName: _name, ...defect }) => defect);
  return [...new Map(defects.map((one) => [JSON.stringify(one), one])).values()];
}
