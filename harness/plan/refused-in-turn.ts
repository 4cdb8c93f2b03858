/**
 * Finds writes that do not belong together as they should: the database refuses the first write or commit of one operation,
 * the second of the next operation, and so on, until an operation makes no more. The target does not have to say where
 * its transactions begin and end, and a record that is stored outside the effect's transaction is found.
 */

import type { AttemptPlan, Endpoint, PlanContext, Step } from "../model/run/scenario.ts";
import { times } from "./attempts.ts";

/** Each row that is written counts. A first use rarely makes so many, and the report says if it may make more. */
const MOMENTS_MAX = 24;

/**
 * The strikes, and the steps by which clients ask again (`retried`). These use `only`, because some of the attempts are
 * never made: there is one for each write that may be refused. `word` tells the operations of several calls apart.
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
  const strikes = attempts.map((plan, index) => ({
    do: "during" as const,
    fault: { fault: "write-refused" as const, moment: index + 1, isLastTried: index + 1 === attempts.length },
    steps: [{ do: "send" as const, attempts: [plan] }],
  }));
  const retries = retried(attempts);
  return [{ do: "while-struck", strikes, inTime: retries }, ...retries];
}
