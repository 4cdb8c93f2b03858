/**
 * Compares a run with earlier reports of the same service. A team can then adopt the gate on a service that already
 * fails: only what no earlier report has fails the run.
 */
import type { Report } from "./report.ts";

type Known = NonNullable<Report["known"]>;
type Defect = Known["new"][number];

export function comparedWith(report: Report, earlier: readonly Report[]): Known {
  const known = earlier.flatMap(defectsIn);
  const found = defectsIn(report);
  const fresh = found.filter((one) => !known.some((other) => isSame(one, other)));
  return {
    result: resultOf(report, earlier, fresh),
    new: fresh,
    fixed: withoutRepetitions(
      known.filter((one) => isChecked(report, one) && !found.some((two) => isSameDeed(one, two))),
    ),
  };
}

/** What fails a run: violations of a `must`. Ids, keys, and messages differ from run to run, so they do not count. */
function defectsIn(report: Report): readonly Defect[] {
  const causeOf = new Map(
    (report.causes ?? []).flatMap(({ harm, violation, consequences }) => {
      // The lead of a cause differs from run to run. Without harm, its invariant is all there is to name it by.
      const cause = harm ?? violation.replace(/\.\d+$/, "");
      return [violation, ...consequences].map((id) => [id, cause] as const);
    }),
  );
  const broken = report.invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must");
  return withoutRepetitions(
    broken.flatMap(({ id: invariant, violations }) => {
      const listed = violations.map(({ id, scenario, operation }): Defect => {
        const cause = causeOf.get(id);
        return { invariant, scenario, ...(operation && { operation }), ...(cause && { cause }) };
      });
      const places = new Set(listed.map(({ scenario }) => scenario));
      // A report lists only the first violations of an invariant, but every scenario that shows one.
      const unlisted = report.scenarios.filter(({ id, failed }) => failed.includes(invariant) && !places.has(id));
      return [...listed, ...unlisted.map(({ id }): Defect => ({ invariant, scenario: id }))];
    }),
  );
}

function isSame(one: Defect, other: Defect): boolean {
  return isSameDeed(one, other) && isAlike(one.cause, other.cause);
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
  if (invariants.some(({ id, verdict }) => id === invariant && verdict === "skip")) return false;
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

function withoutRepetitions(defects: readonly Defect[]): Defect[] {
  return [...new Map(defects.map((one) => [JSON.stringify(one), one])).values()];
}
