/**
 * Compares a run with earlier reports of the same service. A team can then adopt the gate on a service that already
 * fails: only what no earlier report has fails the run.
 */
import { type Report, VIOLATIONS_LISTED_MAX } from "./report.ts";

type Known = NonNullable<Report["known"]>;
type Defect = Known["new"][number];

/** A defect with what only the comparison needs. */
interface Seen extends Defect {
  /** The harm of the violation itself. */
  readonly harm?: string | undefined;
  /** The places of its possible causes in the report. */
  readonly causes: readonly number[];
}

export function comparedWith(report: Report, earlier: readonly Report[]): Known {
  const known = earlier.flatMap(defectsIn);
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
      known.filter((one) => isChecked(report, one) && !found.some((two) => isSameDeed(one, two))),
    ),
  };
}

/** What fails a run: violations of a `must`. Ids, keys, and messages differ from run to run, so they do not count. */
function defectsIn({ causes = [], invariants, scenarios }: Report): readonly Seen[] {
  const broken = invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must");
  return broken.flatMap(({ id: invariant, violations }) => {
    const listed = violations.slice(0, VIOLATIONS_LISTED_MAX).map(({ id, scenario, operation, harm }): Seen => {
      const place = causes.findIndex(({ violation, consequences }) => violation === id || consequences.includes(id));
      // The lead of a cause differs from run to run. Without harm, its invariant is all there is to name it by.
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
  return isSameDeed(now, then) && (now.harm === undefined || now.harm === then.harm || isAlike(now.cause, then.cause));
}

function isSameDeed(one: Defect, other: Defect): boolean {
  return (
    one.invariant === other.invariant && one.scenario === other.scenario && isAlike(one.operation, other.operation)
  );
}

/** Older reports do not name the operation, and unlisted violations have neither. */
function isAlike(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other;
}

function isChecked({ scenarios, invariants }: Report, { scenario, invariant }: Defect): boolean {
  if (!invariants.some(({ id, verdict }) => id === invariant && verdict !== "skip")) return false;
  return scenarios.some(({ id, verdict }) => id === scenario && (verdict === "pass" || verdict === "fail"));
}

/** What an earlier run could not decide either does not fail this one. */
function resultOf(report: Report, earlier: readonly Report[], fresh: readonly Defect[]): Report["verdict"] {
  if (report.verdict !== "fail" && report.verdict !== "inconclusive") return report.verdict;
  if (report.verdict === "fail" && fresh.length > 0) return "fail";
  const wasOpen = (id: string): boolean =>
    earlier.some(({ scenarios }) =>
      scenarios.some((one) => one.id === id && (one.verdict === "inconclusive" || one.verdict === "fail")),
    );
  const isOpen =
    report.attempts === 0 ||
    report.reasons.some((reason) => !earlier.some(({ reasons }) => reasons.includes(reason))) ||
    report.scenarios.some(({ id, verdict }) => verdict === "inconclusive" && !wasOpen(id));
  return isOpen ? "inconclusive" : "pass";
}

function withoutRepetitions(seen: readonly Seen[]): Defect[] {
  const defects = seen.map(({ harm: _harm, causes: _causes, ...defect }) => defect);
  return [...new Map(defects.map((one) => [JSON.stringify(one), one])).values()];
}
