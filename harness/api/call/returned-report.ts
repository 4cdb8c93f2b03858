/** The report that a call returns. No field of it says "pass" where the command line would exit with another code than 0. */
import { type FinishedRun, worstOf } from "../finished-run.ts";
import type { Report } from "../public-types.ts";

type Part = Omit<FinishedRun, "judgement">;

export function returnedReport(parts: readonly Part[]): Report {
  const [first, ...others] = parts.map(reportOfPart);
  if (first === undefined) throw new Error("a call has at least one run");
  if (others.length === 0) return first;
  const result = worstOf(parts.map((part) => part.result));
  const named = others.map((one) => [one.watched?.groups ? "related" : "deliveries", one] as const);
  const reasons = named.flatMap(([name, { verdict }]) =>
    verdict === "pass" ? [] : `the ${name === "related" ? "related messages" : name} have the verdict ${verdict}`,
  );
  return {
    ...first,
    verdict: worstOf([first, ...others].map(({ verdict }) => verdict)),
    reasons: [...first.reasons, ...reasons],
    ...(first.known && { known: { ...first.known, result } }),
    passed: result === "pass",
    ...Object.fromEntries(named),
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
