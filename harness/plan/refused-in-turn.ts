/**
 * Finds writes that should be atomic but are not. The database refuses the first write or commit of one operation, the
 * second of the next operation, and so on, until an operation makes no more. This finds a record that is stored outside
 * the effect's transaction, without knowing where the transactions begin and end.
 */

import { requestsIn } from "../model/run/recipe.ts";
import type { AttemptPlan, Endpoint, PlanContext, Step } from "../model/run/scenario.ts";
import { times } from "./attempts.ts";

/** Each row that is written counts. A first use rarely makes so many, and the report says if it may make more. */
const MOMENTS_MAX = 24;

interface Refusals {
  /** Keeps the operation names of several calls distinct. */
  readonly word?: string;
  /** The operations that get the refusal of one write, one after another. Default: one. */
  readonly clientsOf?: (attempt: AttemptPlan) => readonly AttemptPlan[];
}

/**
 * Returns the injections, and the retry steps (`retried`). The retries use `only`, because there are attempts for
 * each write that may be refused, and some are never sent.
 */
export function refusedInTurn(
  { callers }: PlanContext,
  { name: endpoint, writesNothing }: Endpoint,
  retried: (attempts: readonly AttemptPlan[]) => readonly Step[],
  { word = "refused", clientsOf = (attempt) => [attempt] }: Refusals = {},
): readonly Step[] {
  if (writesNothing) return [];
  const injections = times(MOMENTS_MAX, (moment) =>
    clientsOf({ operation: `${endpoint}: ${word} at moment ${moment}`, endpoint, caller: callers[0] }).map((plan) => ({
      do: "during" as const,
      fault: { fault: "write-refused" as const, moment, isLastTried: moment === MOMENTS_MAX },
      steps: [{ do: "send" as const, attempts: [plan] }],
    })),
  ).flat();
  const retries = retried(requestsIn(injections));
  return [{ do: "while-fired", injections, inTime: retries }, ...retries];
}
