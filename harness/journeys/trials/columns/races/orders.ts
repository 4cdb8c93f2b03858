/**
 * Compares the result of sending request A and then B with that of B and then A.
 * The comparison decides at how many points `--quick` pauses them in a race.
 */

import type { Changes } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { sets } from "../../experiments/rivals/conflicts.ts";

/**
 * How the result of request A and then B compares with that of B and then A:
 * - `independent`: they write different rows, and each has the same effect as it has alone.
 * - `equal`: both write one row, and either sequence leaves the same data, as with two deposits.
 * - `different`: one request changes what the other does.
 */
export type Orders = "independent" | "equal" | "different";

interface BaselinePair {
  readonly alone: readonly [Changes, Changes];
  readonly inTurn: readonly [Changes, Changes];
  readonly hasRefusal: boolean;
  readonly sharesRow: boolean;
  /** The steps of both requests, with their jobs. */
  readonly steps: readonly ObservedStep[];
}

export function ordersOf(pair: BaselinePair, isEqual: (one: Changes, other: Changes) => boolean): Orders {
  const { alone, inTurn, steps } = pair;
  const agree = (one: Changes, other: Changes): boolean => isEqual(withoutJobs(one, steps), withoutJobs(other, steps));
  const insertsIn = (changes: Changes) => changes.filter(({ kind }) => kind === "insert" || kind === "call");
  if (pair.hasRefusal) return "different";
  if (!pair.sharesRow) return inTurn.every((one) => agree(one, alone.flat())) ? "independent" : "different";
  return agree(...inTurn) && agree(insertsIn(inTurn[0]), insertsIn(alone.flat())) ? "equal" : "different";
}

/** Removes the changes that only background jobs make, because a baseline run may end before or after its job runs. */
function withoutJobs(changes: Changes, steps: readonly ObservedStep[]): Changes {
  const [job, handler] = [steps.filter(({ at }) => at.isLate), steps.filter(({ at }) => !at.isLate)];
  return changes.flatMap((change) => {
    const { place, cells } = change;
    const writes = ({ at, tables }: ObservedStep): boolean =>
      at.kind !== "read" && (at.place === place || tables.includes(baseNameOf(place)));
    if (!job.some(writes)) return change;
    const isOfJob = (column: string) => sets({ steps: job }, place, column) && !sets({ steps: handler }, place, column);
    const own = Object.entries(cells).filter(([column]) => !isOfJob(column));
    return handler.some(writes) ? { ...change, cells: Object.fromEntries(own), times: {} } : [];
  });
}
