/** Decides what becomes of the candidate in which the service's cleanup meets an old key. */

import { type CandidateRule, impossible } from "../../../../model/run/candidates.ts";

export const SLOW_CLEANUP =
  "the cleanup of keys runs too seldom. Name its command in the `jobs` of the journey, or let it run every few seconds in tests";

const NO_CLEANUP = impossible("no-cleanup", "neither a poll nor the source shows a cleanup of keys");

export interface CleanupSigns {
  /** Whether a background statement deletes from a table of keys. */
  readonly isPolled: boolean;
  readonly isInSource: boolean;
  /** Whether a repeat with an old key has run again. */
  readonly forgetsKeys: boolean;
  readonly requestDeletes: boolean;
}

/** Returns its rule, or why it is open. Undefined if the repeat with an old key meets the cleanup. */
export function unplayedCleanup(signs: CleanupSigns): CandidateRule | string | undefined {
  if (signs.isPolled || (signs.forgetsKeys && signs.requestDeletes)) return undefined;
  if (signs.isInSource) return SLOW_CLEANUP;
  return signs.forgetsKeys ? undefined : NO_CLEANUP;
}
