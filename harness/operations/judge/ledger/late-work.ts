/** Prevents a missing write from being reported as lost while a background job may still make it. */
import type { History } from "../../../model/run/history.ts";
import { endpointOf } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { hasVanished } from "../evidence/effects/jobs.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { doubtAbout, type WorkDoubt } from "../evidence/effects/work-doubt.ts";

export interface Counted {
  readonly use: ReferenceUse;
  /** How many executions were acknowledged. */
  readonly must: number;
  readonly tallies: readonly Tally[];
}

/** Removes the upper bound from the counts of work that may still happen. `all` are the scenario's operations. */
export function withLateWork(
  history: History,
  counted: Counted,
  all: readonly Counted[],
): { readonly tallies: readonly Tally[]; readonly awaited?: WorkDoubt } {
  const { use, must, tallies } = counted;
  const [first] = use.attempts;
  if (first === undefined || !tallies.some(({ most }) => most < must)) return { tallies };
  // A job may have no status until it ends, so a job that the service does not know may still be queued.
  const isGone = use.attempts.some((one) => hasVanished(history, one));
  const mayFollow = ({ source }: Tally): boolean => isGone && source === "table";
  const { hasQueue, pending } = endpointOf(history, first);
  // Work can resume only if the request has stored something, such as a job or a row.
  if (!hasQueue && !tallies.some(({ isLate, source, least }) => !isLate && source !== "call" && least > 0))
    return { tallies };
  // Excludes the main effect of a job that reports itself as done, because that job will not run again.
  const missing = tallies.filter(
    (one) => one.most < must && (mayFollow(one) || (one.isLate && !(pending && one.isMain))),
  );
  if (missing.length === 0) return { tallies };
  const isOvertaken = all.some(
    (other) =>
      other.must > 0 &&
      (other.use.attempts[0]?.invokedAt ?? 0) > first.completedAt &&
      other.tallies.every(({ most }) => most >= other.must),
  );
  const awaited = doubtAbout(history, { attempts: use.attempts, isOvertaken });
  if (awaited === null) return { tallies };
  return { tallies: tallies.map((one) => (missing.includes(one) ? { ...one, most: Infinity } : one)), awaited };
}
