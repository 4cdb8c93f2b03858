/**
 * Finds the attempt counter among the columns that change when a worker claims a job. The other columns, such as
 * `locked_at`, form the worker's lease on the job. When a service frees an abandoned job, it resets the lease and keeps
 * the counter. Idemproof must do the same when it frees a job.
 */

import type { JobClaim } from "./job-claims.ts";

interface Evidence {
  /** The statements with which the service polls the job's table. */
  readonly polls: readonly string[];
  /** The columns of a job's row that the worker changes again when it finishes the job. */
  readonly finishing: readonly string[];
}

/**
 * Lists the columns that a worker increments or decrements when it claims a job, such as `attempts`. A numeric status
 * does not count, even if `set status = 1` happens to raise it by one.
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
