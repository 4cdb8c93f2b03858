/** Separates a job's attempt counter from its lease. A sweep resets only the lease, so the counter must stay. */

import type { JobClaim } from "./job-claims.ts";

interface Evidence {
  /** The statements with which the service polls the job's table. */
  readonly polls: readonly string[];
  /** The columns that a job changes again when it finishes. */
  readonly finishing: readonly string[];
}

/**
 * Lists the columns that claiming a job increments or decrements. A numeric state that is set to a value is not one.
 */
export function countersOf(
  { claimed, waiting = {} }: Pick<JobClaim, "claimed" | "waiting">,
  { polls, finishing }: Evidence,
): readonly string[] {
  return Object.keys(waiting).filter((column) => {
    if (Math.abs(Number(claimed[column]) - Number(waiting[column])) !== 1) return false;
    const rests = polls.flatMap((text) => textsAfter(column.toLowerCase(), text));
    if (rests.some((rest) => /^(, ?\?\))? ?[+-]/.test(rest))) return true;
    return !finishing.includes(column) && !rests.some((rest) => /^ ?= ?([?$]|true|false)/.test(rest));
  });
}

function textsAfter(name: string, statement: string): readonly string[] {
  const words = [...statement.matchAll(/[\p{L}\d_]+/gu)];
  return words.flatMap((word) => (word[0] === name ? statement.slice(word.index + name.length) : []));
}
