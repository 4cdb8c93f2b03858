/** Finds stale reads: a request or job acted on rows that a concurrent one changed after the read. */
import type { TracedStatement } from "../../model/run/trace.ts";
import { onlyInserts } from "../../model/text/sql.ts";
import { canSee } from "./step-remarks.ts";
import { type Deed, isAt, isChange, isLasting, isLock, isSameActor, isStatement, isWrite, rowsOf } from "./timeline.ts";

export interface StaleRead {
  readonly read: Deed<TracedStatement>;
  /** The concurrent write that the read missed. */
  readonly missed: Deed<TracedStatement>;
  /** The rival has sent the same read with the same values, so both are about one row. */
  readonly isShared: boolean;
  /** An earlier lock of the reader, which has not kept the rival out. */
  readonly lock: Deed<TracedStatement> | undefined;
}

/** Matches a query that derives one result row from many rows, so an insert can change its result. */
const OF_MANY_ROWS = /\b(count|sum|max|min|exists) ?\(|\border by\b|\bfrom \(select\b/;

/**
 * An insert rarely affects a read that found its single row, so such reads are returned only if no other read explains
 * the race. `contested` lists the tables in which both are known to change one row.
 */
export function staleReads(deeds: readonly Deed[], contested: readonly string[]): readonly StaleRead[] {
  const all = overtakenReads(deeds).flatMap((one) => unlessGuarded(one, deeds.filter(isStatement), contested) ?? []);
  const likely = all.filter(
    ({ read, missed }) =>
      rowsOf(read.step) !== 1 ||
      OF_MANY_ROWS.test(read.step.text) ||
      loadsRelation(read) ||
      !onlyInserts(missed.step.text),
  );
  return likely.some(({ missed }) => !isIncrement(missed)) ? likely : all;
}

/** Whether the query ends like `where order_id in (1, 2)`, which is how an ORM loads the rows of a relation. */
export function loadsRelation({ step }: Deed<TracedStatement>): boolean {
  return /\bwhere \(*[\w.]+ in \([^()]*\)+$/.test(step.text);
}

export function isIncrement({ step }: Deed<TracedStatement>): boolean {
  return /(?:\bset|,) (\w+) ?= ?(?:\(|coalesce\()*(?:\w+\.)?\1\b(?:, ?\S+\))? ?[+-]/.test(step.text);
}

type Overtaken = Pick<StaleRead, "read" | "missed">;

/** Finds stale reads: a rival changed the table after the read, and no condition stopped the reader's later writes. */
function overtakenReads(deeds: readonly Deed[]): readonly Overtaken[] {
  const statements = deeds.filter(isStatement);
  const endOf = ({ step, end = step }: Deed): number => end.endedAt ?? Infinity;
  return statements.flatMap((read) => {
    const { kind, at, endedAt, text } = read.step;
    if (kind !== "read" || endedAt === null) return [];
    const isOfJob = read.makers.length === 0;
    const own = deeds.filter((one) => isSameActor(one, read));
    if (/ for (key )?share\b/.test(text) || (isOfJob && !rowsOf(read.step))) return [];
    const later = own.filter(({ step }) => step.at > at);
    // Earlier writes count too: a request may insert its row first, and commit only if the read finds no other row.
    const isChecked = (one: Deed): boolean => rowsOf(read.step) === 0 && isAt(one, read.step.reads) && endOf(one) > at;
    const decided = [...later, ...own.filter(isChecked)];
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
      return !own.includes(one) && decided.some((effect) => isLasting(effect) && endOf(effect) > endOf(one));
    });
    return missed ? { read, missed } : [];
  });
}

/** Drops a read whose row the rival has not changed, or could not change. A lock guards only the rows that it took. */
function unlessGuarded(
  { read, missed }: Overtaken,
  statements: readonly Deed<TracedStatement>[],
  contested: readonly string[],
): StaleRead | undefined {
  const earlier = statements.filter((one) => isSameActor(one, read) && one.step.at <= read.step.at);
  const twinsOf = ({ step }: Deed<TracedStatement>) =>
    statements.filter((one) => one.step.text === step.text && !isSameActor(one, read));
  const isOfBoth = (own: Deed<TracedStatement>): boolean =>
    twinsOf(own).some(({ step }) => step.digest === own.step.digest);
  const isOnItsTable = ({ step }: Deed<TracedStatement>): boolean =>
    [...step.reads, ...step.writes].some((table) => read.step.reads.includes(table));
  const locks = earlier.filter(isLock);
  // After `skip locked`, a rival goes on with another row.
  const skips = ({ step }: Deed<TracedStatement>): boolean => step.text.includes("skip locked");
  if (locks.some((one) => (skips(one) ? isOnItsTable(one) : isOfBoth(one)))) return undefined;
  const writes = statements.filter(
    (one) => isChange(one) && one.step.transaction === read.step.transaction && isAt(one, read.step.reads),
  );
  const hasWritten = rowsOf(read.step) !== 0 && writes.some((one) => earlier.includes(one));
  // A read after the last write to its table only fetches the result, unless it finds no row.
  if (hasWritten && writes.every((one) => earlier.includes(one))) return undefined;
  const isShared = isOfBoth(read);
  const findsRows = Boolean(rowsOf(read.step)) && !missed.step.text.startsWith("insert");
  const isOfOwnRow = hasWritten || locks.some(isOnItsTable) || (findsRows && twinsOf(read).length > 0);
  if (isOfOwnRow && !isShared && !isAt(missed, contested)) return undefined;
  return { read, missed, isShared, lock: locks.findLast((one) => !skips(one)) };
}

/**
 * Whether a condition or an error stopped the write. A plain update by id does not count, because MySQL also reports 0
 * rows if the values were already set.
 */
function wasStopped(deed: Deed<TracedStatement>): boolean {
  const { text, hasFailed } = deed.step;
  return isWrite(deed) && !isChange(deed) && (Boolean(hasFailed) || !/^update .* where [\w.]+ ?= ?\?$/.test(text));
}
