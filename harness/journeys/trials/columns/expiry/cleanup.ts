/** Decides whether the service's cleanup of old keys is tested, cannot occur, or stays untested. */

import { type CandidateRule, impossible } from "../../../../model/run/candidates.ts";

export const SLOW_CLEANUP =
  "the cleanup of keys runs too seldom. Name its command in the `jobs` of the journey, or let it run every few seconds in tests";

export const COUNTED_CLEANUP =
  "the service seems to keep only the newest keys, so heavy traffic may remove a key before its retry. Delete keys by their age";

const NO_CLEANUP = impossible(
  "no-cleanup",
  "no job of the service removes a key, and its source has no such statement",
);

export interface CleanupSigns {
  /** Whether a background statement deletes from a table of keys. */
  readonly isPolled: boolean;
  /** The name of a timed job that did not run. We cannot rule out that this job deletes old keys. */
  readonly unwokenJob?: string | undefined;
  /** Whether the source code deletes old keys. If an external scheduler starts that code, no trial sees it run. */
  readonly isInSource: boolean;
  /** Whether a cleanup keeps a fixed number of keys. That number may be beyond what a trial sends. */
  readonly isByCount: boolean;
  /** Whether the service executed a repeated request again after its idempotency key was made old. */
  readonly forgetsKeys: boolean;
  readonly requestDeletes: boolean;
}

/**
 * Decides what the scorecard says about the cleanup of old keys. Returns undefined if trials cover it, a rule if the
 * service has no cleanup, or else a text that says why it is untested.
 */
export function unplayedCleanup(signs: CleanupSigns): CandidateRule | string | undefined {
  if (signs.isByCount) return COUNTED_CLEANUP;
  if (signs.isPolled || (signs.forgetsKeys && signs.requestDeletes)) return undefined;
  if (signs.isInSource) return SLOW_CLEANUP;
  if (signs.unwokenJob) return `${signs.unwokenJob} did not run, and may remove keys`;
  return signs.forgetsKeys ? undefined : NO_CLEANUP;
}
