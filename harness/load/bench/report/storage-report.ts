/** The part of a bench report that says how much space key records take on disk. */
import { z } from "zod";

/** The average record, in bytes. */
const recordBytes = z.strictObject({
  answer: z.enum(["small", "large"]),
  /** How many records were measured. */
  records: z.int(),
  /** The size of the response body. */
  body: z.number(),
  /** The bytes that the row takes in a full database page, not counting dead rows. */
  row: z.number(),
  /** Values that were too long for the row and are stored separately (TOAST), with their index. */
  toast: z.number(),
  index: z.number(),
});

/** What happens to the space of expired records. */
const cycle = z.strictObject({
  /** The share of the bytes that remained after the target's own cleanup had removed all records, before any vacuum. */
  keptShare: z.number(),
  /** The size of the tables after a vacuum and the same number of new records, divided by their first size. */
  regrowth: z.number(),
  /** The share of dead rows at which the database starts a vacuum by itself (autovacuum_vacuum_scale_factor). */
  deadShare: z.number(),
});

const moment = z.strictObject({
  day: z.number(),
  tableBytes: z.number(),
  indexBytes: z.number(),
  bloatBytes: z.number(),
  naiveBytes: z.number(),
});

const projection = z.strictObject({
  answer: z.enum(["small", "large"]),
  /** Records that exist at the same time. */
  records: z.number(),
  perDayBytes: z.number(),
  tableBytes: z.number(),
  indexBytes: z.number(),
  bloatBytes: z.number(),
  /** The steady-state size of tables, indexes, and bloat together, after the first retention period. */
  plateauBytes: z.number(),
  /** The number of records times the size of a response body. */
  naiveBytes: z.number(),
  /** The points of the chart of storage over time. Straight lines connect them. */
  overTime: z.array(moment),
});

export const storageSchema = z.strictObject({
  /** The tables that the query of `records` reads. */
  tables: z.array(z.string()),
  /**
   * The number of physical tables that held the measured records. Each partition counts, so it can exceed the length of
   * `tables`.
   */
  parts: z.int(),
  sizes: z.array(recordBytes),
  /** Why large responses were not measured, or null. */
  largeLeft: z.string().nullable(),
  cycle: cycle.nullable(),
  /** Why the space after a cleanup was not measured, or null. */
  cycleLeft: z.string().nullable(),
  projections: z.array(projection),
});

/** The volume for which storage is projected. */
export const volumeSchema = z.strictObject({ perDay: z.number(), retentionDays: z.number(), isAssumed: z.boolean() });

export type StorageReport = z.output<typeof storageSchema>;
export type RecordBytes = z.output<typeof recordBytes>;
export type Cycle = z.output<typeof cycle>;
export type Projection = z.output<typeof projection>;
export type Moment = z.output<typeof moment>;
export type Volume = z.output<typeof volumeSchema>;
