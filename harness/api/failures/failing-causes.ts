/** The causes that fail a run, in report order. Excludes advice, and causes that `--known` covers. */
import type { Report } from "../../report/report.ts";
import { type ToldCause, toldCauses } from "../../report/reporters/failures/told-causes.ts";

export function failingCauses(report: Report): readonly ToldCause[] {
  return toldCauses(report).filter(({ isAdvice, isKnown }) => !isAdvice && !isKnown);
}
