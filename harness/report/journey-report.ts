/** What a report asks about the routes of journeys. `journeys/report/` has the answers, and `api/` passes them in. */
import type { Judgement } from "../judge/judge.ts";
import type { Report, ReportedViolation } from "./report.ts";
import type { ReportedRoute } from "./reported-route.ts";

export type IsKnown = (violation: ReportedViolation) => boolean;

export interface Failures {
  /** The first violations of each invariant, then those that lead a cause. */
  readonly violations: readonly ReportedViolation[];
  readonly causes: NonNullable<Report["causes"]>;
}

export interface JourneyReport {
  /** The failed trials, and their causes. */
  failures(judgement: Judgement, isKnown?: IsKnown): Failures;
  /** One row for each tested route. `report` has all but the table of routes. */
  rows(judgement: Judgement, report: Report): readonly ReportedRoute[];
}
