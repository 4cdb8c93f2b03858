/** Builds the report that an API call returns. It says "pass" only if the command line would exit with code 0. */
import { worstOf } from "../../model/run/invariant.ts";
import type { Report } from "../public-types.ts";
import type { FinishedRun } from "../run/finished-run.ts";
import type { WholeRun } from "../run/whole-run.ts";

type Part = Omit<FinishedRun, "judgement">;

/** Combines the reports of a target's parts. `joined` supplies the fields that cover all parts, such as the summary. */
export function returnedReport(parts: readonly Part[], joined: WholeRun["report"]): Report {
  const [first, ...others] = parts.map(reportOfPart);
  if (first === undefined) throw new Error("a call has at least one run");
  const { whole, summary, routes } = joined;
  if (whole === undefined) return first;
  const untested = whole.parts.slice(parts.length).map(() => "inconclusive" as const);
  const result = worstOf([...parts.map((part) => part.result), ...untested]);
  const named = others.map((one, index) => [whole.parts[index + 1]?.name, one] as const);
  const verdicts = named.flatMap(([name, { verdict }]) =>
    verdict === "pass" ? [] : `the ${name === "related" ? "groups in #related" : name} have the verdict ${verdict}`,
  );
  const notTested = whole.parts.slice(parts.length).map(({ name }) => `the part ${name} was not tested`);
  return {
    ...first,
    verdict: worstOf([first.verdict, ...others.map(({ verdict }) => verdict), ...untested]),
    reasons: [...first.reasons, ...verdicts, ...notTested],
    summary,
    routes,
    whole,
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
