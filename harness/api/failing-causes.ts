/** The causes that fail a run, the first one first: no advice, and nothing that `--known` covers. */
import type { Report } from "../report/report.ts";
import { type ToldCause, toldCauses } from "../report/reporters/told-causes.ts";

export function failingCauses(report: Report): readonly ToldCause[] {
  const isNew = ({ invariant, scenario }: { invariant: string; scenario: string }): boolean =>
    report.known === undefined ||
    report.known.new.some((one) => one.invariant === invariant && one.scenario === scenario);
  return toldCauses(report).filter(({ isAdvice, lead, others }) => !isAdvice && [lead, ...others].some(isNew));
}
