/** Takes fixed failures out of a report, so that a file of known failures does not accept their return. */
import type { Report, ReportedViolation } from "./report.ts";
import type { ReportedTrial } from "./reported-route.ts";

/** Changes only what known failures are made from. The trials and scenarios of `fixed` still count as tested. */
export function withoutFixed(report: Report, fixed: readonly ReportedViolation[]): Report {
  if (fixed.length === 0) return report;
  const isOpen = (id: string): boolean => fixed.every((one) => one.id !== id);
  const invariants = report.invariants.map((one) => {
    const violations = one.violations.filter(({ id }) => isOpen(id));
    const isFixed = violations.length === 0 && one.violations.length > 0;
    return { ...one, violations, verdict: isFixed ? ("pass" as const) : one.verdict };
  });
  const causes = report.causes?.flatMap((cause) => {
    const [violation, ...consequences] = [cause.violation, ...cause.consequences].filter(isOpen);
    return violation === undefined ? [] : { ...cause, violation, consequences };
  });
  // A report lists only the first violations, so a scenario may fail without a listed one.
  const scenarios = report.scenarios.map((one) => {
    const hasOpenCause = causes?.some((cause) => cause.scenarios?.includes(one.id) ?? true) ?? true;
    const isFixed = (id: string) => fixed.some(({ invariant, scenario }) => invariant === id && scenario === one.id);
    return { ...one, failed: one.failed.filter((id) => hasOpenCause && !isFixed(id)) };
  });
  const routes = report.routes?.map((row) => ({
    ...row,
    ...(row.trials && { trials: row.trials.map((trial) => trialWithout(trial, row.route, fixed)) }),
  }));
  return { ...report, invariants, scenarios, ...(causes && { causes }), ...(routes && { routes }) };
}

function trialWithout(trial: ReportedTrial, name: string, fixed: readonly ReportedViolation[]): ReportedTrial {
  const { wrong: _, ...passed } = trial;
  return fixed.some(({ route }) => route?.name === name && route.identity?.name === trial.name) ? passed : trial;
}
