/** Computes the size of one record from the growth of the tables. */
import type { RecordBytes } from "./report/storage-report.ts";
import type { Bytes } from "./table-sizes.ts";

export type ResponseSize = RecordBytes["answer"];

/** How the tables grew after requests with new keys, for one response size (small or large). */
export interface Growth {
  readonly answer: ResponseSize;
  readonly keys: readonly string[];
  /** Average bytes of a response's body. */
  readonly body: number;
  /** Everything in the tables afterwards, including earlier records. */
  readonly total: Bytes & { readonly records: number };
  /** By how many bytes the indexes grew. */
  readonly index: number;
  /** How many tables had rows. */
  readonly parts: number;
}

/**
 * Earlier records in the tables also had small responses. So a small record has the average size of all of them, and
 * the large records account for the remaining bytes. The result then does not depend on how many records were cleaned
 * up meanwhile. Index entries have the same size for every record, so they are averaged over all records, which reduces
 * the error from half-filled pages.
 */
export function recordSizesOf([small, ...larger]: readonly [Growth, ...Growth[]]): RecordBytes[] {
  const all = [small, ...larger];
  const records = all.reduce((sum, { keys }) => sum + keys.length, 0);
  const index = all.reduce((sum, growth) => sum + growth.index, 0) / records;
  const row = small.total.row / small.total.records;
  const toast = small.total.toast / small.total.records;
  const sizeOf = ({ answer, keys, body }: Growth, own: Pick<Bytes, "row" | "toast">): RecordBytes => {
    return { answer, records: keys.length, body, row: own.row, toast: own.toast, index };
  };
  return [
    sizeOf(small, { row, toast }),
    ...larger.map((large) => {
      const { length } = large.keys;
      const others = large.total.records - length;
      return sizeOf(large, {
        row: (large.total.row - others * row) / length,
        toast: (large.total.toast - others * toast) / length,
      });
    }),
  ];
}
