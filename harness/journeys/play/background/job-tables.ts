/**
 * Recognises a queue in SQL by the steps of a baseline: a poll commits a claim in a table that the request never
 * reads, and the job then does its work somewhere else.
 */
import type { StateChange } from "../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { ANY_TABLE } from "./polls.ts";

/** Whether a table in which a poll has claimed a row only carries jobs. */
export function carriesJobs(table: string, points: readonly ObservedStep[]): boolean {
  const isRead = points.some(({ at, tables }) => !at.isLate && at.kind === "read" && tables.includes(table));
  return !isRead && jobsWithWork(table, points) > 0;
}

/** The queues in which each job of the request has run, with visible work. A lost or doubled job shows in that work. */
export function queuesWithVisibleWork(
  points: readonly ObservedStep[],
  changes: readonly StateChange[],
): readonly string[] {
  return [...new Set(points.flatMap(({ claimed = [] }) => claimed))].filter((table) => {
    const jobs = changes.filter(({ place }) => baseNameOf(place) === table);
    return table !== ANY_TABLE && carriesJobs(table, points) && jobs.length <= jobsWithWork(table, points);
  });
}

function jobsWithWork(table: string, points: readonly ObservedStep[]): number {
  const work = points.filter(({ at, commits = [], claimed = [] }) => {
    const isElsewhere = at.kind === "call" || commits.some((one) => ![table, ANY_TABLE, ...claimed].includes(one));
    return isElsewhere && (claimed.includes(table) || claimed.includes(ANY_TABLE));
  });
  // The steps of one job share one `claimed` list.
  return new Set(work.map(({ claimed }) => claimed)).size;
}
