/** Upgrades a report of an earlier release with the fields that today's reporters need. */
import {
  olderAmounts,
  olderEnding,
  olderMeasure,
  olderSkipKind,
  olderViolationFields,
  olderWatchGaps,
} from "../model/run/older-files.ts";
import { type Seen, summaryOf } from "./make-summary.ts";
import type { Report, ReportedViolation } from "./report.ts";

export function upToDate(report: Report): Report {
  if (report.summary !== undefined || report.starts !== undefined) return report;
  const invariants = report.invariants.map((one) => ({
    ...withSkipKind(one),
    violations: one.violations.map((found) => ({ ...olderViolationFields(found), ...found })),
  }));
  const whole = {
    ...report,
    ending: olderEnding(report.reasons),
    scenarios: report.scenarios.map(withSkipKind),
    invariants,
  };
  return { ...whole, summary: summaryOf(whole, { found: foundIn(whole) }) };
}

export function measureOf({ measure, expected }: ReportedViolation): NonNullable<ReportedViolation["measure"]> {
  return measure ?? olderMeasure(expected);
}

export function totalOf(violation: ReportedViolation) {
  return violation.measure?.due === undefined ? olderAmounts(violation) : violation.measure;
}

export function missesWrites({ watched }: Pick<Report, "watched">): boolean {
  return Boolean(watched?.missesWrites ?? olderWatchGaps(watched?.omitted ?? []).missesWrites);
}

function withSkipKind<Check extends Pick<Report["scenarios"][number], "verdict" | "reasons">>(check: Check): Check {
  const [reason] = check.reasons;
  const isSkipped = check.verdict === "skip" || check.verdict === "pass";
  return isSkipped && reason !== undefined ? { ...check, skipKind: olderSkipKind(reason) } : check;
}

/** Infers the harm from the invariant, because reports of the first release have no `harm` field. */
const HARMS: Readonly<Record<string, "twice" | "lost">> = {
  "at-most-one-effect": "twice",
  "acknowledged-effect-exists": "lost",
};

function foundIn({ invariants, limits = [] }: Report): Seen["found"] {
  return [
    ...invariants.flatMap(({ id, level, violations }) =>
      violations.map(({ scenario, harm = HARMS[id] }) => ({
        scenario,
        violation: { harm },
        state: level === "must" ? ("broken" as const) : ("advice" as const),
      })),
    ),
    ...limits.map(({ scenario, harm }) => ({ scenario, violation: { harm }, state: "limit" as const })),
  ];
}
