/** Scenarios run side by side. So a failure of sequential requests may need the other requests that were in flight. */
import type { RunHistory } from "../../model/run/history.ts";
import type { Finding } from "../advice/finding.ts";

/** Fewer requests do not fill a usual pool of connections. */
const OTHER_REQUESTS_MIN = 5;

/** The most requests with other keys that were in flight when one of the failure began. Undefined if they were few. */
export function otherRequestsOf(
  { trigger, scenario, attempts }: Finding,
  { scenarios, run }: RunHistory,
): number | undefined {
  if (trigger !== "plain" && trigger !== "other-request") return undefined;
  const stage = scenarios.find((one) => one.scenario.id === scenario)?.scenario.stage;
  // At a URL, all stages share one service.
  const all = scenarios.flatMap((one) => (run?.outlivesRun || one.scenario.stage === stage ? one.attempts : []));
  const counts = attempts.map(
    ({ attempt: { key }, invokedAt }) =>
      all.filter((one) => one.attempt.key !== key && one.invokedAt <= invokedAt && invokedAt < one.completedAt).length,
  );
  const most = Math.max(0, ...counts);
  return most >= OTHER_REQUESTS_MIN ? most : undefined;
}
