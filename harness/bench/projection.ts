/**
 * From the bytes of one record to the bytes of all records, for a volume and a retention.
 *
 *     records = volume a day × days of retention              those that exist at the same time
 *     live    = records × bytes of a record                   (row + TOAST) + index
 *     bloat   = live × (kept × dead + max(0, regrowth − 1))    room without a live record
 *     plateau = live + bloat
 *     naive   = records × bytes of a response's body           the usual estimate
 *
 * `kept`: the share of the room that a cleanup leaves occupied until a vacuum. `dead`: the share of dead rows at which
 * the database starts a vacuum by itself. `regrowth`: the size of a vacuumed table after it is filled again, relative
 * to its first size. Until the first records expire, nothing is dead. From then on, the records of one day die each
 * day, until the bloat is complete.
 */
import type { Cycle, Moment, Projection, RecordBytes, Volume } from "./report/storage-report.ts";

/** The curve goes on beyond the first retention, so that the plateau can be seen. */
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
