/** Finds the reads on which a request or a job has acted, although another one changed their rows meanwhile. */
import type { TracedStatement } from "../../model/run/trace.ts";
import { canSee } from "./keyless-remarks.ts";
import { type Deed, isChange, isLasting, isLock, isSameActor, isStatement, isWrite, rowsOf } from "./timeline.ts";

export interface StaleRead {
  readonly read: Deed<TracedStatement>;
  /** The write of the other one. */
  readonly missed: Deed<TracedStatement>;
}

/** Only of an actor that took no lock, and whose later writes were not stopped by a condition. */
export function staleReads(deeds: readonly Deed[]): readonly StaleRead[] {
  const statements = deeds.filter(isStatement);
  const endOf = ({ step, end = step }: Deed): number => end.endedAt ?? Infinity;
  return statements.flatMap((read) => {
    const { kind, at, endedAt, reads, text, transaction } = read.step;
    if (kind !== "read" || endedAt === null || read.makers.length > 1) return [];
    const isOfJob = read.makers.length === 0;
    const own = deeds.filter((one) => isSameActor(one, read));
    const locks = own
      .filter(isStatement)
      .filter(
        (one) =>
          one.step.at <= at &&
          (isLock(one) ||
            (isChange(one) &&
              one.step.transaction === transaction &&
              one.step.writes.some((table) => reads.includes(table)))),
      );
    if (locks.length > 0 || / for (key )?share\b/.test(text) || (isOfJob && !rowsOf(read.step))) return [];
    const later = own.filter(({ step }) => step.at > at);
    if (
      !isOfJob &&
      later.some((one) => isStatement(one) && isWrite(one) && !isChange(one) && canSee(read.step, one.step))
    )
      return [];
    // Two runs of a job may share a process. Then both have found the row before either has written it.
    const twin = statements.find(({ step }) => isOfJob && step.at > at && step.text === text && rowsOf(step));
    const missed = statements.find((one) => {
      if (!isLasting(one) || !canSee(read.step, one.step) || endOf(one) <= endedAt) return false;
      if (twin !== undefined)
        return (
          endOf(one) > twin.step.at &&
          !statements.some(
            (other) =>
              other.step.at > at && endOf(other) < twin.step.at && isLasting(other) && canSee(read.step, other.step),
          )
        );
      return !own.includes(one) && later.some((effect) => isLasting(effect) && endOf(effect) > endOf(one));
    });
    return missed ? { read, missed } : [];
  });
}
