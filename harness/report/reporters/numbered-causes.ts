/** All causes of a report in reading order. Those that fail the run have their numbers. */
import { numberedFindings } from "../numbered.ts";
import type { Report } from "../report.ts";
import { type ToldCause, toldCauses } from "./failures/told-causes.ts";

export function numberedCauses(report: Report): readonly ToldCause[] {
  const failures = numberedFindings(report).flatMap((one) =>
    "failure" in one ? { ...one.failure, number: one.number } : [],
  );
  return [...failures, ...toldCauses(report).filter(({ isAdvice, isKnown }) => isAdvice || isKnown)];
}
