/** Tells from the rows of one request which of its numbers are amounts, and which are running sums. No name is used. */

import { rounded } from "../../core/rounded.ts";
import { isNumeric } from "../../model/run/state-changes.ts";
import { SMALL_NUMBER_MAX } from "../../model/run/tolerances.ts";
import { type ChangedRow, type Checkpoint, tablesIn } from "../play/state/checkpoint.ts";

/** A provider may count in cents what the service stores in whole units. */
const SCALES = [1, 100];
/** Limits the earlier rows of a table in which a running sum is looked up. The latest ones come last. */
const EARLIER_MAX = 200;

/**
 * Returns a test for the amounts of a request: the sizes by which it moves a stored number, and the larger numbers that
 * it both sends and stores. A step of 1 proves nothing, because counters take it too.
 */
export function amountsAmong(rows: readonly ChangedRow[], sent: readonly string[]): (value: number) => boolean {
  const own = rows.filter(({ table }) => !table.dependency);
  const told = new Set(sent.filter(isNumeric).map((one) => Math.abs(Number(one))));
  // A state that is stored as a small code moves too, so a small step counts only if the request has sent it.
  const steps = own.flatMap((row) => numbersIn(row).map(([column]) => Math.abs(stepOf(row, column))));
  const stored = own.flatMap((row) => numbersIn(row).map(([, value]) => Math.abs(value)));
  const amounts = new Set(
    [
      ...steps.filter((size) => size > SMALL_NUMBER_MAX || (size > 1 && told.has(size))),
      ...stored.filter((size) => size > SMALL_NUMBER_MAX && told.has(size)),
    ].flatMap((size) => SCALES.map((scale) => rounded(size * scale))),
  );
  return (value) => amounts.has(rounded(Math.abs(value)));
}

/** By how much an update has changed a number. NaN for a new row. */
export function stepOf({ before, after }: ChangedRow, column: string): number {
  return Number(after?.[column] ?? Number.NaN) - Number(before?.[column] ?? Number.NaN);
}

/** Lists the columns of a new row that add another of its numbers to the same column of an earlier row. */
export function runningSumsOf(row: ChangedRow, before: Checkpoint): readonly string[] {
  const numbers = numbersIn(row).filter(([, value]) => Math.abs(value) > SMALL_NUMBER_MAX);
  if (row.before || numbers.length < 2) return [];
  const earlier = [...(tablesIn(before).get(row.place)?.rows.values() ?? [])].slice(-EARLIER_MAX);
  return numbers.flatMap(([column, value]) => {
    const steps = new Set(numbers.flatMap(([other, size]) => (other === column ? [] : rounded(Math.abs(size)))));
    const starts = earlier.map((one) => Number(one[column])).filter(Boolean);
    return starts.some((start) => steps.has(rounded(Math.abs(value - start)))) ? column : [];
  });
}

function numbersIn({ table, after = {} }: ChangedRow): readonly (readonly [string, number])[] {
  return Object.entries(after).flatMap(([column, value]) => {
    const isCode = table.key.includes(column) || ["id", "label"].includes(table.types?.[column] ?? "");
    return isNumeric(value) && !isCode ? [[column, Number(value)] as const] : [];
  });
}
