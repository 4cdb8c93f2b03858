/**
 * Compares the rows that two customers have written with their last requests, such as two checkouts. Column names help
 * to recognise a defect: two equal values are wrong in `seat`, but normal in `price`. A second comparison ignores the
 * names. If only that comparison finds a problem, the scorecard shows the race as untested instead of passed.
 */

import { snakeCased } from "../../../../core/snake-cased.ts";
import { isId } from "../../../../http/actions/origins.ts";
import type { Slot } from "../../../../http/actions/slots.ts";
import { likenessOf } from "../../../../http/actions/value-sources.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { isState, words } from "../../../../model/run/usual-names.ts";
import { WHOLE_TIME } from "../../../../model/text/dates.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { stepIn } from "../limits/moves.ts";

/** What one customer has sent, received, and written during one task, such as choosing a seat and booking it. */
export interface Booking {
  /** The rows that the customer's last request has written, without logs and idempotency keys. */
  readonly rows: readonly ChangedRow[];
  /** The values in all of the customer's requests. */
  readonly sent: readonly Slot[];
  /** Whether the customer's last request copied this value from an earlier response. */
  wasGiven(value: string): boolean;
  /** One entry for each value in the customer's last request. An index means the same field for both customers. */
  readonly choices: readonly Choice[];
  /** Returns any stored row, as it was after the customer's last request. */
  rowAt(at: Pick<ChangedRow, "place" | "id">): Row | undefined;
}

export interface Choice {
  readonly chosen: string;
  /** The values that earlier responses listed for this field, such as the free seats. Empty if there was no list. */
  readonly offered: readonly string[];
}

export interface Leeway {
  /** Whether the column's value differs even between two identical runs of the same requests. */
  varies(place: string, column: string): boolean;
  /** Accept different amounts, such as a higher price, if none of the expected rows is missing. */
  readonly hasOtherPrice?: boolean;
  /**
   * Do not rely on column names. Any number may then be a serial number or a counter, and any column may say who has
   * claimed the row, as `booked_by` does.
   */
  readonly ignoresNames?: boolean;
}

const SERIAL = words("seq|sequence|serial|nr|num|seat|slot|position|rank|ticket");
const RUNNING = words("balance|remaining|left|before|after|stock|count|available|free");
const OWNER = words("by|to|owner|holder");
const VERSION = words("version|revision|rev|etag");
/**
 * Matches the names of columns that store what a client was shown, such as a price or the last message that it has
 * seen. In such a column, equal values for two clients are not a defect.
 */
const SEEN = words(
  "seen|shown|known|cursor|base|parent|prev|previous|last|latest|since|expected|reply|hash|price|amount|total|cent|fee|rate|discount|quantity|qty",
);
const WORD = /^\p{L}[\p{L} _-]*$/u;

/**
 * Whether a customer's result (`booking`) has all the effects that the customer gets without a competitor (`alone`).
 * `other` is the result of a competitor who finished earlier. Returns false if this customer was put on a waiting list,
 * lost a discount, replaced the competitor's booking, or only overwrote the competitor's edit.
 */
export function booksAsAlone(booking: Booking, alone: Booking, other: Booking | undefined, leeway: Leeway): boolean {
  const ofOther = (row: ChangedRow) => other?.rows.find(({ place, id }) => place === row.place && id === row.id);
  const isLike = (row: ChangedRow, usual: ChangedRow): boolean =>
    Boolean(row.after) === Boolean(usual.after) &&
    otherCells(row, usual).every(({ column, value, expected }) => {
      if (leeway.varies(row.place, column)) return true;
      if (value === null || expected === null) return false;
      if (leeway.ignoresNames && isNumeric(value) && isNumeric(expected)) return true;
      // A service may stop a balance at 0 instead of making it negative. That only hides the overdraft, so the smaller
      // debit still counts as a full one.
      if (!leeway.hasOtherPrice && Number(value) === 0 && stepIn(usual, column) < 0 && ofOther(row)) return true;
      if (leeway.hasOtherPrice && Number(value) * Number(expected) > 0 && !isState(column)) return true;
      return isSent(alone, column, expected) ? isSent(booking, column, value) : mayDiffer(row, column, expected);
    });
  const unmatched = new Set(booking.rows);
  for (const usual of alone.rows) {
    const [row] = [...unmatched]
      .filter((one) => one.place === usual.place && isLike(one, usual))
      .sort((one, next) => otherCells(one, usual).length - otherCells(next, usual).length);
    // If this customer did not write the expected row, check what is stored. The other customer may already have set
    // the same flag, so that no write was needed.
    const now = booking.rowAt(usual);
    if (row) unmatched.delete(row);
    else if (leeway.hasOtherPrice || !usual.before || !isLike({ ...usual, before: now, after: now }, usual))
      return false;
  }
  const isAdded = (row: ChangedRow): boolean => !unmatched.has(row) && addsTo(row, ofOther(row), leeway);
  return ![...unmatched].some(ofOther) && booking.rows.some(isAdded);
}

/**
 * Lists the columns in which `row` differs from `usual`, which is what the request writes without a competitor. A
 * number that has changed by the same amount in both rows does not count as a difference.
 */
function otherCells(row: ChangedRow, usual: ChangedRow) {
  const [cells, usualCells] = [cellsOf(row.after ?? {}), cellsOf(usual.after ?? {})];
  return Object.keys({ ...cells, ...usualCells }).flatMap((column) => {
    const [value = null, expected = null] = [cells[column], usualCells[column]];
    const step = usual.before ? stepIn(usual, column) : Number(expected);
    return value === expected || (step !== 0 && stepIn(row, column) === step) ? [] : { column, value, expected };
  });
}

/**
 * Whether the write `row` is an additional effect, and does not merely overwrite the other customer's write (`theirs`).
 * It is additional if only this customer wrote the row, or if both changed a number by the same amount. It is also
 * additional if it sets a column such as `booked_by` that was empty before the other customer's write.
 */
function addsTo(row: ChangedRow, theirs: ChangedRow | undefined, { ignoresNames }: Leeway): boolean {
  if (theirs === undefined) return true;
  return Object.entries(row.after ?? {}).some(([column, value]) => {
    const [name, step] = [nameOf(column), stepIn(row, column)];
    const isTakenOver = theirs.before?.[column] === null && row.before?.[column] !== value;
    const theirStep = theirs.before ? stepIn(theirs, column) : Number(theirs.after?.[column]);
    const isMoved = step !== 0 && step === theirStep;
    if (ignoresNames) return isTakenOver || isMoved;
    return (isTakenOver && (isId(column) || OWNER.test(name))) || (isMoved && !VERSION.test(name));
  });
}

/**
 * Lists the columns in which two customers stored the same value, such as an invoice number, when their requests were
 * interleaved (`now`). A column counts only if they store different values when one customer starts after the other has
 * finished (`inTurn`). In both arguments, the customer who finished first is at index 0.
 */
export function doubledColumns(
  now: readonly [Booking, Booking],
  inTurn: readonly [Booking, Booking],
  { ignoresNames }: Pick<Leeway, "ignoresNames"> = {},
): readonly string[] {
  const [[first, second], [firstInTurn, secondInTurn]] = [now, inTurn];
  const sites = second.rows.flatMap((row) =>
    Object.entries(cellsOf(row.after ?? {})).flatMap(([column, value]) => {
      if (value === null || !(ignoresNames || mayName(column, value, second.wasGiven(value)))) return [];
      const holders = ({ rows }: Booking) =>
        rows.filter(({ place, after = {} }) => place === row.place && cellsOf(after)[column] === value);
      const isTwice = holders(first).some((one) => one.id !== row.id && second.rowAt(one) !== undefined);
      const hasOther = secondInTurn.rows.some(({ place, after = {} }) => place === row.place && cellsOf(after)[column]);
      const differsInTurn = holders(firstInTurn).length > 0 && holders(secondInTurn).length === 0 && hasOther;
      return isTwice && differsInTurn && !isStillOffered(value, second, secondInTurn) ? `${row.place}.${column}` : [];
    }),
  );
  return [...new Set(sites)];
}

/**
 * Whether the service lets two customers choose the same `value` from a list, so that equal choices are not a defect.
 * `inTurn` is the result of a customer who started after the other one had finished. If this customer chose another
 * value although the list still offered `value`, then the list was only sorted differently.
 */
function isStillOffered(value: string, interleaved: Booking, inTurn: Booking): boolean {
  return inTurn.choices.some(
    ({ chosen, offered }, at) =>
      interleaved.choices[at]?.chosen === value && chosen !== value && offered.includes(value),
  );
}

/** Whether the value may identify an object, as an invoice number or a seat does. */
function mayName(column: string, value: string, wasGiven: boolean): boolean {
  const name = nameOf(column);
  if ([SEEN, VERSION, RUNNING].some((one) => one.test(name)) || /^-?\d*\.\d+$/.test(value)) return false;
  // Only a time at a full minute, such as 10:30:00, may identify an appointment. Other times are probably timestamps,
  // and two timestamps may be equal by chance.
  if (WHOLE_TIME.test(value)) return /:00(\.0+)?(Z|[+-].*)?$/.test(value) && !/creat|updat|expir|issu|until/.test(name);
  return wasGiven || isId(column) || SERIAL.test(name) || (/\d/.test(value) && !isNumeric(value));
}

/** Converts a column's name, or a path into a JSON column, to snake case: `data/seatId` becomes `data_seat_id`. */
function nameOf(column: string): string {
  return snakeCased(column).replaceAll("/", "_");
}

function isSent({ sent }: Booking, column: string, cell: string): boolean {
  return sent.some(({ name, value }) => value === cell && (!/^\d{1,3}$/.test(cell) || likenessOf(name, column) > 0));
}

/**
 * Whether two customers who got the same effect may have different values in this column. Ids, times, and running
 * totals may differ, but states and amounts must be equal.
 */
function mayDiffer({ table }: ChangedRow, column: string, value: string): boolean {
  const name = nameOf(column);
  if (isId(column) || table.key.includes(column) || table.types?.[column] === "id" || WHOLE_TIME.test(value))
    return true;
  return isNumeric(value) ? [SERIAL, RUNNING, VERSION].some((one) => one.test(name)) : !WORD.test(value);
}
