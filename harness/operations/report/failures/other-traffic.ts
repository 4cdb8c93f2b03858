/**
 * Scenarios run in parallel. So even if a scenario sends its requests one by one, its failure may be caused by the
 * concurrent requests of other scenarios.
 */
import type { RunHistory } from "../../../model/run/history.ts";
import type { DiagnosedViolation } from "../advice/diagnosed-violation.ts";

/** The fewest concurrent requests that may explain a failure. Fewer do not exhaust a typical connection pool. */
const OTHER_REQUESTS_MIN = 5;

/** Returns the peak number of other requests in flight during a failure, or undefined if there were only a few. */
export function otherRequestsOf(
  { trigger, scenario, attempts }: DiagnosedViolation,
  { scenarios, run }: RunHistory,
): number | undefined {
  if (trigger !== "plain" && trigger !== "other-request") return undefined;
  const stage = scenarios.find((one) => one.scenario.id === scenario)?.scenario.stage;
  // A service that Idemproof did not start (`--url`) is shared by all stages of the run, so count all their requests.
  const all = scenarios.flatMap((one) => (run?.outlivesRun || one.scenario.stage === stage ? one.attempts : []));
  const counts = attempts.map(
    ({ attempt: { key }, invokedAt }) =>
      all.filter((one) => one.attempt.key !== key && one.invokedAt <= invokedAt && invokedAt < one.completedAt).length,
  );
  const most = Math.max(0, ...counts);
  return most >= OTHER_REQUESTS_MIN ? most : undefined;
}
