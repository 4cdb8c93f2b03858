/** Makes the trace of a violation of operations. */
import type { History } from "../../../model/run/history.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import type { ReportedTrace } from "../../../report/reported-trace.ts";
import { type Case, caseOf, type Experiment } from "../../../report/trace/case.ts";
import { traceOf } from "../../../report/trace/make-trace.ts";
import { type Deed, isStatement, isUnnamed } from "../../../report/trace/timeline.ts";
import { foldedIn } from "./folding.ts";
import { remarksOn } from "./remarks.ts";
import { isEffect } from "./write-marks.ts";

/** Returns null if the violation names no request. */
export function operationTrace(
  history: History,
  violation: ReportedViolation,
  experiment?: Experiment,
): ReportedTrace | null {
  return traceOf(withJobWrites(caseOf(history, violation, experiment)), (found) => ({
    ...remarksOn(found),
    fold: foldedIn,
  }));
}

/**
 * A job's writes may contain only a serial id, and so be unattributed. If the trial has a single operation, this
 * attributes the counted writes to it.
 */
function withJobWrites(found: Case): Case {
  const { history, victims, requests, deeds, own } = found;
  if (!history.trace?.isAlone || !history.attempts.every((one) => victims.includes(one))) return found;
  const from = requests[0]?.invokedAt ?? 0;
  const isOfJob = (deed: Deed): boolean =>
    deed.step.at >= from && isUnnamed(deed) && isStatement(deed) && isEffect(found, deed);
  return { ...found, own: deeds.filter((deed) => own.includes(deed) || isOfJob(deed)) };
}
