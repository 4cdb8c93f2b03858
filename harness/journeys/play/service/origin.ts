/**
 * What a target needs to restore and compare the checkpoints of a recording: the state from which they descend, and what
 * its plays have shown so far. A cloned environment shares the origin of the first one, so both mask changes alike.
 */
import type { Checkpoint } from "../state/checkpoint.ts";
import { Expiries } from "../state/expiries.ts";

export class Origin {
  /** The stores before the first request. */
  readonly first: Checkpoint;
  readonly expiries = new Expiries();
  /** The timestamps that appear in recorded requests. These are never shifted in the stores. */
  readonly namedTimes = new Set<number>();
  /** For each request whose handler keeps working after the response: the handler's last statement or call. */
  readonly lastLateSteps = new Map<string, string>();
  /** For each route of such a request: how long the service must be idle before that work counts as finished. */
  readonly lateQuietMs = new Map<string, number>();
  /** The routes whose keys depend on the address of a mock. Only the first replica gets their requests, in any play. */
  readonly pinnedRoutes = new Set<string>();
  /** The first extension of a deadline in each column, in seconds. */
  readonly deadlineSteps = new Map<string, number>();
  /** Set if a poll missed a job when fired early, and found it later in real time. Polls then never fire early. */
  hasDelayedJobs = false;

  constructor(first: Checkpoint) {
    this.first = first;
  }
}
