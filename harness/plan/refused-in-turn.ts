/**
 * Finds writes that should be atomic but are not. The database refuses the first write or commit of one operation, the
 * second of the next operation, and so on, until an operation makes no more. This finds a record that is stored outside
 * the effect's transaction, without knowing where the transactions begin and end.
 */

import type { AttemptPlan, Endpoint, PlanContext, Step } from "../model/run/scenario.ts";
import { times } from "./attempts.ts";

/** Each row that is written counts. A first use rarely makes so many, and the report says if it may make more. */
const MOMENTS_MAX = 24;

/**
 * Returns the injections, and the retry steps (`retried`). The retries use `only`, because there is one attempt for
 * each write that may be refused, and some are never sent. `word` keeps the operation names of several calls distinct.
 */
export function refusedInTurn(
  { callers }: PlanContext,
  endpoint: Endpoint,
  retried: (attempts: readonly AttemptPlan[]) => readonly Step[],
  word = "refused",
): readonly Step[] {
  const attempts = times(MOMENTS_MAX, (moment) => ({
    operation: `${endpoint.name}: ${word} at moment ${moment}`,
    endpoint: endpoint.name,
    caller: callers[0],
  }));
  const injections = attempts.map((plan, index) => ({
    do: "during" as const,
    fault: { fault: "write-refused" as const, moment: index + 1, isLastTried: index + 1 === attempts.length },
    steps: [{ do: "send" as const, attempts: [plan] }],
  }));
  const retries = retried(attempts);
  return [{ do: "while-fired", injections, inTime: retries }, ...retries];
}
