/**
 * A job in a queue of the service is no effect if the run sees its work: a second job does harm only if it repeats that
 * work, and a missing job leaves it undone.
 */
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";

export interface Work {
  readonly before: Checkpoint;
  readonly responded: Checkpoint;
  readonly settled: Checkpoint;
  /** The places that the gate has observed a job write. A quick job ends before the response. */
  readonly ofJobs: readonly string[];
}

/** The queues whose work was seen after each request that added to them. */
export function seenQueues(requests: readonly Work[]): readonly string[] {
  const isSeen = new Map<string, boolean>();
  for (const { before, responded, settled, ofJobs } of requests) {
    const all = changedRows(before, settled);
    const queues = new Set(all.flatMap(({ table, place }) => (table.isOwnQueue ? place : [])));
    const late = [...changedRows(responded, settled), ...all.filter(({ place }) => ofJobs.includes(place))];
    const work = new Set(late.flatMap(({ table, place, after }) => (table.isOwnQueue || !after ? [] : place)));
    // With two queues, one piece of work may be that of only one.
    for (const queue of queues) isSeen.set(queue, isSeen.get(queue) !== false && work.size >= queues.size);
  }
  return [...isSeen.keys()].filter((queue) => isSeen.get(queue));
}
