/**
 * Finds the job queues that need no comparison, because the results of their jobs are visible.
 * A duplicate or missing job then shows as duplicate or missing work.
 */
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";

export interface Work {
  readonly before: Checkpoint;
  readonly responded: Checkpoint;
  readonly settled: Checkpoint;
  /** The tables that a job was observed to write. Checkpoints alone would miss a job that ends before the response. */
  readonly ofJobs: readonly string[];
}

/** The queues whose jobs had a visible result after every request that enqueued one. */
export function seenQueues(requests: readonly Work[]): readonly string[] {
  const isSeen = new Map<string, boolean>();
  for (const { before, responded, settled, ofJobs } of requests) {
    const all = changedRows(before, settled);
    const queues = new Set(all.flatMap(({ table, place }) => (table.isOwnQueue ? place : [])));
    const late = [...changedRows(responded, settled), ...all.filter(({ place }) => ofJobs.includes(place))];
    const work = new Set(late.flatMap(({ table, place, after }) => (table.isOwnQueue || !after ? [] : place)));
    // Require at least as many written tables as queues, because one result may come from only one of the queues.
    for (const queue of queues) isSeen.set(queue, isSeen.get(queue) !== false && work.size >= queues.size);
  }
  return [...isSeen.keys()].filter((queue) => isSeen.get(queue));
}
