/** The report that a call returns. No field of it says "pass" where the command line would exit with another code than 0. */
import { type FinishedRun, worstOf } from "../finished-run.ts";
import type { Report } from "../public-types.ts";

type Part = Omit<FinishedRun, "judgement">;

export function returnedReport(parts: readonly Part[]): Report {
  const [first, deliveries] = parts.map(reportOfPart);
  if (first === undefined) throw new Error("a call has at least one run");
  if (deliveries === undefined) return first;
  const result = worstOf(parts.map((part) => part.result));
  const reasons = deliveries.verdict === "pass" ? [] : [`the deliveries have the verdict ${deliveries.verdict}`];
  return {
    ...first,
    verdict: worstOf([first.verdict, deliveries.verdict]),
    reasons: [...first.reasons, ...reasons],
    ...(first.known && { known: { ...first.known, result } }),
    passed: result === "pass",
    deliveries,
  };
}

function reportOfPart({ report, directory, result }: Part): Report {
  const failsByLimit = result === "fail" && (report.known?.result ?? report.verdict) !== "fail";
  return {
    ...report,
    verdict: worstOf([report.verdict, result]),
    reasons: [...report.reasons, ...(failsByLimit ? ["a documented limit was seen, and failOnLimits is set"] : [])],
    ...(report.known && { known: { ...report.known, result } }),
    passed: result === "pass",
    reportDir: directory,
    warnings: [],
  };
}
