/** Finds stale reads: a request or job acted on rows that a concurrent one changed after the read. */
import type { TracedStatement } from "../../model/run/trace.ts";
import { canSee } from "./keyless-remarks.ts";
import { type Deed, isChange, isLasting, isLock, isSameActor, isStatement, isWrite, rowsOf } from "./timeline.ts";

export interface StaleRead {
  readonly read: Deed<TracedStatement>;
  /** The concurrent write that the read missed. */
  readonly missed: Deed<TracedStatement>;
}

/** Matches a query that derives one result row from many rows, so an insert can change its result. */
const OF_MANY_ROWS = /\b(count|sum|max|min|exists) ?\(|\border by\b|\bfrom \(select\b/;

/**
 * An insert rarely affects a read that found its single row, so such reads are returned only if no other read explains
 * the race.
 */
export function staleReads(deeds: readonly Deed[]): readonly StaleRead[] {
  const all = unguardedReads(deeds);
  const likely = all.filter(
    ({ read, missed }) =>
      rowsOf(read.step) !== 1 ||
      OF_MANY_ROWS.test(read.step.text) ||
      !/^insert\b(?!.*\bupdate\b)/.test(missed.step.text),
  );
  return likely.some(({ missed }) => !isIncrement(missed)) ? likely : all;
}

export function isIncrement({ step }: Deed<TracedStatement>): boolean {
  return /(?:\bset|,) (\w+) ?= ?(?:\(|coalesce\()*(?:\w+\.)?\1\b(?:, ?\S+\))? ?[+-]/.test(step.text);
}

/** Finds the stale reads of requests and jobs that held no lock, and whose later writes no condition stopped. */
function unguardedReads(deeds: readonly Deed[]): readonly StaleRead[] {
  const statements = deeds.filter(isStatement);
  const endOf = ({ step, end = step }: Deed): number => end.endedAt ?? Infinity;
  return statements.flatMap((read) => {
    const { kind, at, endedAt, text } = read.step;
    if (kind !== "read" || endedAt === null) return [];
    const isOfJob = read.makers.length === 0;
    const own = deeds.filter((one) => isSameActor(one, read));
    const isGuarded = own.filter(isStatement).some((one) => one.step.at <= at && guards(one, read.step));
    if (isGuarded || / for (key )?share\b/.test(text) || (isOfJob && !rowsOf(read.step))) return [];
    const later = own.filter(({ step }) => step.at > at);
    if (!isOfJob && later.some((one) => isStatement(one) && wasStopped(one) && canSee(read.step, one.step))) return [];
    // Two job runs or two requests may share a process. In that case, look for two identical reads that both precede
    // the write.
    const isShared = read.makers.length > 1;
    const isTwin = ({ step }: Deed<TracedStatement>): boolean =>
      step.at > at &&
      step.text === text &&
      (isShared ? step.result === read.step.result : isOfJob && Boolean(rowsOf(step)));
    const twin = statements.find(isTwin);
    if (isShared && twin === undefined) return [];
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

function guards(earlier: Deed<TracedStatement>, read: TracedStatement): boolean {
  const { text, reads, writes, transaction } = earlier.step;
  const isRead = (table: string): boolean => read.reads.includes(table);
  // `skip locked` guards only its own tables, because a competitor continues with another row.
  if (isLock(earlier)) return !text.includes("skip locked") || [...reads, ...writes].some(isRead);
  return isChange(earlier) && transaction === read.transaction && writes.some(isRead);
}

/**
 * Whether a condition or an error stopped the write. A plain update by id does not count, because MySQL also reports 0
 * rows if the values were already set.
 */
function wasStopped(deed: Deed<TracedStatement>): boolean {
  const { text, hasFailed } = deed.step;
  return isWrite(deed) && !isChange(deed) && (Boolean(hasFailed) || !/^update .* where [\w.]+ ?= ?\?$/.test(text));
}
