/** Adds a trace to the violation that shows each cause. */
import type { RunHistory } from "../../model/run/history.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { traceOf } from "./make-trace.ts";

/** Further causes are listed without a trace. */
const TRACES_MAX = 12;

export function withTraces(report: Report, run: RunHistory): Report {
  if (report.causes === undefined) return report;
  const leads = new Set(report.causes.slice(0, TRACES_MAX).map(({ violation }) => violation));
  const traced = (violation: ReportedViolation): ReportedViolation => {
    const history = run.scenarios.find(({ scenario }) => scenario.id === violation.scenario);
    const trace = history && traceOf(history, violation);
    return trace ? { ...violation, trace } : violation;
  };
  const invariants = report.invariants.map((one) => ({
    ...one,
    violations: one.violations.map((violation) => (leads.has(violation.id) ? traced(violation) : violation)),
  }));
  return { ...report, invariants };
}
