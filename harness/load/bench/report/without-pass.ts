/** An interrupted bench never passes, even if the signal came after its last request. */
import { INTERRUPTED } from "../../../report/without-pass.ts";
import type { BenchReport } from "./bench-report.ts";

export function benchWithoutPass(report: BenchReport): BenchReport {
  if (report.result !== "pass") return report;
  return { ...report, result: "inconclusive", reasons: [...report.reasons, INTERRUPTED] };
}
