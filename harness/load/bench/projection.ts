/**
 * Projects the disk space of all key records from the size of one record, the daily volume, and the retention.
 *
 * - records = volume per day × days of retention (all that exist at one time)
 * - live = records × bytes per record (row + TOAST + index)
 * - bloat = live × (kept × dead + max(0, regrowth − 1)) (space without a live record)
 * - plateau = live + bloat
 * - naive = records × bytes of a response body (the usual estimate)
 *
 * `kept` is the share of the space that stays occupied between a cleanup and a vacuum. `dead` is the share of dead rows
 * that triggers autovacuum. `regrowth` is the size of a vacuumed and refilled table, relative to its first size. Bloat
 * starts when the first records expire. It then grows by each day's expired records, up to its maximum.
 */
import type { Cycle, Moment, Projection, RecordBytes, Volume } from "./report/storage-report.ts";

/** The storage chart covers at least this many retention periods, so that it shows where the size levels off. */
const SHOWN_RETENTIONS = 1.5;

export function projectionOf(size: RecordBytes, cycle: Cycle | null, volume: Pick<Volume, "perDay" | "retentionDays">) {
  const { perDay, retentionDays } = volume;
  const at = (day: number): Moment => storedAt(size, cycle, volume, day);
  const bloatDays = retentionDays * bloatShare(cycle);
  const end = Math.max(SHOWN_RETENTIONS * retentionDays, retentionDays + bloatDays);
  const days = [...new Set([0, retentionDays, retentionDays + bloatDays, end])];
  const { day: _, naiveBytes, ...stored } = at(end);
  return {
    answer: size.answer,
    records: perDay * retentionDays,
    perDayBytes: perDay * (size.row + size.toast + size.index),
    ...stored,
    plateauBytes: stored.tableBytes + stored.indexBytes + stored.bloatBytes,
    naiveBytes,
    overTime: days.map(at),
  } satisfies Projection;
}

/** `day` counts from the first record. */
export function storedAt(
  { row, toast, index, body }: RecordBytes,
  cycle: Cycle | null,
  { perDay, retentionDays }: Pick<Volume, "perDay" | "retentionDays">,
  day: number,
): Moment {
  const records = perDay * Math.min(day, retentionDays);
  const died = Math.max(0, day - retentionDays) / retentionDays;
  return {
    day,
    tableBytes: records * (row + toast),
    indexBytes: records * index,
    bloatBytes: records * (row + toast + index) * Math.min(bloatShare(cycle), died),
    naiveBytes: records * body,
  };
}

/** The bloat as a share of the live bytes. Without a measured cleanup cycle it is 0, and the report says so. */
function bloatShare(cycle: Cycle | null): number {
  if (cycle === null) return 0;
  return cycle.keptShare * cycle.deadShare + Math.max(0, cycle.regrowth - 1);
}
