/**
 * The interface through which a report gets the results of journeys. `journeys/advice/` implements it, and `api/`
 * passes it in.
 */

import type { Judgement } from "../operations/judge/judge.ts";
import type { Report, ReportedViolation } from "./report.ts";
import type { ReportedRoute } from "./reported-route.ts";
import type { Warning } from "./reporters/questions.ts";

export type IsKnown = (violation: ReportedViolation) => boolean;

export interface Failures {
  /** The first violations of each invariant, followed by the main violation of each cause. */
  readonly violations: readonly ReportedViolation[];
  readonly causes: NonNullable<Report["causes"]>;
}

export interface JourneyReport {
  /** The failed trials, and their causes. */
  failures(judgement: Judgement, isKnown?: IsKnown): Failures;
  /** Returns one row per tested route. `report` is complete except for its table of routes. */
  rows(judgement: Judgement, report: Report): readonly ReportedRoute[];
  /** Returns the warnings, and adds the field `repeat` to each one that asks about a repeated request. */
  questions(judgement: Judgement, warnings: readonly Warning[]): readonly Warning[];
}
