/** An interrupted command never passes, even if the signal came after its last request. */

import type { Report } from "./report.ts";
import { resultOf } from "./reporters/failures/known-text.ts";

export const INTERRUPTED = "the command was interrupted before its end";

export function withoutPass(report: Report): Report {
  if (resultOf(report) !== "pass") return report;
  const { verdict, known, reasons, whole } = report;
  return {
    ...report,
    verdict: verdict === "pass" ? "inconclusive" : verdict,
    reasons: [...reasons, INTERRUPTED],
    ...(whole && { whole: { ...whole, result: "inconclusive" } }),
    ...(known && { known: { ...known, result: "inconclusive" } }),
  };
}
