/**
 * Compares what the last steps of two flows have written. A difference fails only in a column with a fitting name. The
 * comparison can also ignore names, so that an unusual name leaves the cell untested instead of passed.
 */

import { isId } from "../../../../actions/origins.ts";
import type { Slot } from "../../../../actions/slots.ts";
import { likenessOf } from "../../../../actions/value-sources.ts";
import { WHOLE_TIME } from "../../../../core/timestamps.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { isState, words } from "../../../../model/run/usual-names.ts";
import { snakeCased } from "../../../../model/target/secret-names.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { stepIn } from "../limits/moves.ts";

/** The result of one flow: what it has written, sent, and received. */
export interface Booking {
  /** The rows that the flow's last step has written, without logs and idempotency keys. */
  readonly rows: readonly ChangedRow[];
  /** The values in the flow's requests. */
  readonly sent: readonly Slot[];
  /** Whether the flow's client took this value from a response. */
  wasGiven(value: string): boolean;
  /** One entry for each value in the flow's last request, in the same order for all flows. */
  readonly choices: readonly Choice[];
  /** Returns any stored row, as it was after the flow's last step. */
  rowAt(at: Pick<ChangedRow, "place" | "id">): Row | undefined;
}

export interface Choice {
  readonly chosen: string;
  /** The values in the list from which the client chose. Empty if there was no list. */
  readonly offered: readonly string[];
}

export interface Leeway {
  /** Whether the column's value differs even between identical plays. */
  varies(place: string, column: string): boolean;
  /** Accept different amounts, as long as the flow writes all of its usual rows. */
  readonly hasOtherPrice?: boolean;
  /**
   * Ignore column names: treat any number as a possible serial number or counter, and any column as a possible owner.
   */
  readonly ignoresNames?: boolean;
}

const SERIAL = words("seq|sequence|serial|nr|num|seat|slot|position|rank|ticket");
const RUNNING = words("balance|remaining|left|before|after|stock|count|available|free");
const OWNER = words("by|to|owner|holder");
const VERSION = words("version|revision|rev|etag");
/** Matches columns for what a client has seen or was quoted. Two clients may rightly store the same value there. */
const SEEN = words(
  "seen|shown|known|cursor|base|parent|prev|previous|last|latest|since|expected|reply|hash|price|amount|total|cent|fee|rate|discount|quantity|qty",
);
const WORD = /^\p{L}[\p{L} _-]*$/u;

/**
 * Whether a flow that ran after `other` still has all effects that it has `alone`. That is false if it was put on a
 * waiting list, lost its discount, replaced the other booking, or only overwrote an edit.
 */
export function booksAsAlone(booking: Booking, alone: Booking, other: Booking | undefined, leeway: Leeway): boolean {
  const ofOther = (row: ChangedRow) => other?.rows.find(({ place, id }) => place === row.place && id === row.id);
  const isLike = (row: ChangedRow, usual: ChangedRow): boolean =>
    Boolean(row.after) === Boolean(usual.after) &&
    otherCells(row, usual).every(({ column, value, expected }) => {
      if (leeway.varies(row.place, column)) return true;
      if (value === null || expected === null) return false;
      if (leeway.ignoresNames && isNumeric(value) && isNumeric(expected)) return true;
      // Accept a balance that ends at 0, because a debit that stops at 0 still books, and only hides the overdraft.
      if (!leeway.hasOtherPrice && Number(value) === 0 && stepIn(usual, column) < 0 && ofOther(row)) return true;
      if (leeway.hasOtherPrice && Number(value) * Number(expected) > 0 && !isState(column)) return true;
      return isSent(alone, column, expected) ? isSent(booking, column, value) : mayDiffer(row, column, expected);
    });
  const unmatched = new Set(booking.rows);
  for (const usual of alone.rows) {
    const [row] = [...unmatched]
      .filter((one) => one.place === usual.place && isLike(one, usual))
      .sort((one, next) => otherCells(one, usual).length - otherCells(next, usual).length);
    // Check the stored row, because the other flow may already have set the same flag.
    const now = booking.rowAt(usual);
    if (row) unmatched.delete(row);
    else if (leeway.hasOtherPrice || !usual.before || !isLike({ ...usual, before: now, after: now }, usual))
      return false;
  }
  const isAdded = (row: ChangedRow): boolean => !unmatched.has(row) && addsTo(row, ofOther(row), leeway);
  return ![...unmatched].some(ofOther) && booking.rows.some(isAdded);
}

/** Lists the cells that neither end with their usual value, nor change by their usual amount. */
function otherCells(row: ChangedRow, usual: ChangedRow) {
  const [cells, usualCells] = [cellsOf(row.after ?? {}), cellsOf(usual.after ?? {})];
  return Object.keys({ ...cells, ...usualCells }).flatMap((column) => {
    const [value = null, expected = null] = [cells[column], usualCells[column]];
    const step = usual.before ? stepIn(usual, column) : Number(expected);
    return value === expected || (step !== 0 && stepIn(row, column) === step) ? [] : { column, value, expected };
  });
}

/**
 * Whether a write adds to the other flow's write on the same row: it moves a number further, or takes something free.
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
 * Lists the columns in which two interleaved flows stored the same value, although they store different ones `inTurn`.
 * In each pair, the flow that ends first comes first.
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
 * Whether the client chose the value from a list, and chose another in turn although that list still had it. Then only
 * the list's order has changed, and the service lets both flows choose that value.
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
  // A time identifies a time slot only if it is a full minute, because two timestamps may be equal by chance.
  if (WHOLE_TIME.test(value)) return /:00(\.0+)?(Z|[+-].*)?$/.test(value) && !/creat|updat|expir|issu|until/.test(name);
  return wasGiven || isId(column) || SERIAL.test(name) || (/\d/.test(value) && !isNumeric(value));
}

/** Returns the name of a column, or of the field if the column is a path into JSON. */
function nameOf(column: string): string {
  return snakeCased(column).replaceAll("/", "_");
}

function isSent({ sent }: Booking, column: string, cell: string): boolean {
  return sent.some(({ name, value }) => value === cell && (!/^\d{1,3}$/.test(cell) || likenessOf(name, column) > 0));
}

/**
 * Whether two equal bookings may differ in this column. Ids, times, and running sums may, but states and amounts not.
 */
function mayDiffer({ table }: ChangedRow, column: string, value: string): boolean {
  const name = nameOf(column);
  if (isId(column) || table.key.includes(column) || table.types?.[column] === "id" || WHOLE_TIME.test(value))
    return true;
  return isNumeric(value) ? [SERIAL, RUNNING, VERSION].some((one) => one.test(name)) : !WORD.test(value);
}
