/**
 * Finds writes that should be atomic but are not. The database refuses the first write or commit of one operation, the
 * second of the next operation, and so on, until an operation makes no more. This finds a record that is stored outside
 * the effect's transaction, without knowing where the transactions begin and end.
 *
 * Triggers refuse the writes of one PostgreSQL database or SQLite file. If the target has several databases, the store
 * proxy refuses the writes of the others, each in one database alone.
 */

import { kindOf } from "../../core/placeholder.ts";
import { requestsIn } from "../../model/run/recipe.ts";
import type { AttemptPlan, During, Endpoint, PlanContext, Step } from "../../model/run/scenario.ts";
import { atStatements, type NumberedPlace, placesFor } from "./at-statements.ts";
import { times } from "./attempts.ts";

/**
 * The maximum number of writes to refuse, counting each written row. Few requests write more, and the report says if
 * one might.
 */
const MOMENTS_MAX = 24;

interface Refusals {
  /** A word for the operation names, which keeps them distinct across calls of `refusedInTurn`. */
  readonly word?: string;
  /**
   * The operations that get the same refused write, one after another. Default: one. `moment` is passed only if
   * triggers refuse the write.
   */
  readonly clientsOf?: (attempt: AttemptPlan, moment?: number) => readonly AttemptPlan[];
  /** Additional faults at statements. Their operations are retried together with those that had a refused write. */
  readonly also?: readonly During[];
}

/**
 * Returns the fault steps, followed by the retry steps from `retried`. Retries must set `only`, because an attempt is
 * planned for every possible write and some are never sent.
 */
export function refusedInTurn(
  context: PlanContext,
  endpoint: Endpoint,
  retried: (attempts: readonly AttemptPlan[]) => readonly Step[],
  { word = "refused", clientsOf = (attempt) => [attempt], also = [] }: Refusals = {},
): readonly Step[] {
  const { name, writesNothing } = endpoint;
  if (writesNothing) return [];
  const byTriggers = times(usesTriggers(context, endpoint) ? MOMENTS_MAX : 0, (moment) =>
    clientsOf(
      { operation: `${name}: ${word} at moment ${moment}`, endpoint: name, caller: context.callers[0] },
      moment,
    ).map(
      (plan): During => ({
        do: "during",
        fault: { fault: "write-refused", moment, isLastTried: moment === MOMENTS_MAX },
        steps: [{ do: "send", attempts: [plan] }],
      }),
    ),
  ).flat();
  const byProxy = atStatements(context, endpoint, "write-refused", refusedByProxy(context, endpoint), {
    word,
    clientsOf,
  });
  const rounds = [byTriggers, [...byProxy, ...also]].filter((injections) => injections.length > 0);
  if (rounds.length === 0) return [];
  const retries = retried(requestsIn(rounds.flat()));
  return [...rounds.map((injections): Step => ({ do: "while-fired", injections, inTime: retries })), ...retries];
}

/**
 * Returns the writes that the store proxy must refuse because no trigger covers them. Empty unless the service has
 * several databases.
 */
export function refusedByProxy(context: PlanContext, endpoint: Endpoint): readonly NumberedPlace[] {
  const { databases = [], hasSqlite = false } = context;
  if (databases.length + Number(hasSqlite) < 2) return [];
  const hasTriggers = usesTriggers(context, endpoint);
  return placesFor(endpoint, "write-refused").filter(({ database }) => !hasTriggers || kindOf(database) !== "postgres");
}

/**
 * Whether triggers refuse this endpoint's writes. With two SQL databases the proxy is preferred, because a request may
 * never write to the one with the triggers.
 */
export function usesTriggers(
  { hasDatabase, hasSqlite = false, databases = [] }: PlanContext,
  endpoint: Endpoint,
): boolean {
  const isSql = (name: string): boolean => kindOf(name) !== "redis";
  const isSeen = placesFor(endpoint, "write-refused").some(({ database }) => isSql(database));
  return hasSqlite || (hasDatabase && !(isSeen && databases.filter(isSql).length > 1));
}
