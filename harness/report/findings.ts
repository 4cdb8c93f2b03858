/** The findings that each engine passes to the report, in addition to its rows of the scorecard. */

import type { Question } from "../model/run/footprint.ts";
import { plainPlaces } from "../model/run/plain-places.ts";
import type { Report, ReportedViolation } from "./report.ts";

export interface Findings {
  /** The first violations of each invariant, followed by the main violation of each cause. */
  readonly violations: readonly ReportedViolation[];
  readonly causes: NonNullable<Report["causes"]>;
}

export type IsKnown = (violation: ReportedViolation) => boolean;

export function reportedQuestion<One extends Pick<Question, "message" | "choices">>(question: One) {
  return { ...question, message: plainPlaces(question.message), choices: [...question.choices] };
}
