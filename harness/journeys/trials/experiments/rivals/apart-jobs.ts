/**
 * Before a race, several requests prepare the data, and some of them start background jobs. This file finds the jobs
 * that the later requests do not depend on. Idemproof waits for those jobs once at the end, not after each request.
 */

import type { ObservedStep } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";

interface Observed {
  readonly steps: readonly ObservedStep[];
}

/** Whether the later requests use no table that this request's background job uses, except to queue their own jobs. */
export function isJobApart(
  request: Observed,
  later: readonly Observed[],
  isPolled: (table: string) => boolean,
): boolean {
  const ofJob = request.steps.flatMap(({ at, tables }) => (at.isLate ? tables : []));
  if (!ofJob.some(isPolled) || ofJob.includes(ANY_TABLE)) return false;
  const meets = ({ at, tables }: ObservedStep): boolean => {
    const isInsert = at.statement?.name.startsWith("insert") === true;
    const isShared = (table: string): boolean => table === ANY_TABLE || ofJob.includes(table);
    return !at.isLate && at.kind !== "commit" && tables.some((one) => isShared(one) && !(isInsert && isPolled(one)));
  };
  return later.every(({ steps }) => steps.length > 0 && !steps.some(meets));
}
