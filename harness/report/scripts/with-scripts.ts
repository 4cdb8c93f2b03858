/** Adds a reproduction script to each cause that an operation found. Causes from journeys already have one. */
import type { RunHistory } from "../../model/run/history.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { operationScript } from "./operation-script.ts";

export function withOperationScripts(report: Report, { scenarios }: RunHistory): Report {
  const histories = new Map(scenarios.map((one) => [one.scenario.id, one]));
  const all = report.invariants.flatMap(({ violations }) => violations);
  const withScript = (lead: ReportedViolation): ReportedViolation => {
    const cause = lead.route ? undefined : report.causes?.find(({ violation }) => violation === lead.id);
    const script =
      cause && operationScript([lead, ...all.filter(({ id }) => cause.consequences.includes(id))], histories);
    return script ? { ...lead, script } : lead;
  };
  return {
    ...report,
    invariants: report.invariants.map((one) => ({ ...one, violations: one.violations.map(withScript) })),
  };
}
