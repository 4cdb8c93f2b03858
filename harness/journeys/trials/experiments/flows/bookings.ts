/**
 * Compares the rows that two customers have written with their last requests, such as two checkouts. A strict
 * comparison accepts only the differences that also occur when the customers go one after the other. It can fail a
 * route. A lenient comparison accepts more, and can only raise a question.
 */

import { snakeCased } from "../../../../core/snake-cased.ts";
import { isId } from "../../../../http/actions/origins.ts";
import type { Slot } from "../../../../http/actions/slots.ts";
import { likenessOf } from "../../../../http/actions/value-sources.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { words } from "../../../../model/run/usual-names.ts";
import { epochMsOf, WHOLE_TIME } from "../../../../model/text/dates.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { numberIn, stepIn } from "../limits/moves.ts";
import { grownLists, LENGTH, listsOf } from "../limits/stored-lists.ts";

/** What one customer has sent, received, and written during one task, such as choosing a seat and booking it. */
export interface Booking {
  /** The rows that the customer's last request has written, without logs and idempotency keys. */
  readonly rows: readonly ChangedRow[];
  /** The values in all of the customer's requests. */
  readonly sent: readonly Slot[];
  /** Whether one of the customer's requests copied this value from an earlier response. */
  wasGiven(value: string): boolean;
  /** Whether an earlier request of this customer has created the row with this id. */
  hasCreated(id: string): boolean;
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
  /** Whether two customers who are both served may get different values in the column. */
  varies(place: string, column: string): boolean;
  /**
   * Further differences with which a customer still counts as served, if no expected row is missing. `numbers`: another
   * price or serial number. `all`: any value, if both customers changed one number, such as a stock, by the same
   * amount.
   */
  readonly accepts?: "numbers" | "all";
  /** The columns to which `accepts` does not apply. */
  isFixed?(column: string): boolean;
}

/**
 * Matches columns that may only record what a client has seen, such as a version or the last message. A conflict in
 * such a column raises a question instead of a failure.
 */
const SEEN = words(
  "version|revision|rev|etag|hash|seen|shown|known|cursor|base|parent|prev|previous|last|latest|since|expected|reply",
);
const MINUTE_MS = 60_000;
const WORD = /^\p{L}[\p{L} _-]*$/u;

/**
 * Whether a customer's result (`booking`) has all the effects that the customer gets without a competitor (`alone`).
 * `other` is the result of a competitor who finished earlier. Returns false if this customer was put on a waiting list,
 * lost a discount, replaced the competitor's booking, or only overwrote the competitor's edit.
 */
export function booksAsAlone(booking: Booking, alone: Booking, other: Booking | undefined, leeway: Leeway): boolean {
  const ofOther = (row: ChangedRow) => other?.rows.find(({ place, id }) => place === row.place && id === row.id);
  const { accepts, varies, isFixed } = leeway;
  const acceptsAll = accepts === "all" && booking.rows.some((row) => movedAlike(row, ofOther(row)).length > 0);
  const isLike = (row: ChangedRow, usual: ChangedRow): boolean =>
    Boolean(row.after) === Boolean(usual.after) &&
    otherCells(row, usual).every(({ column, value, expected }) => {
      if (varies(row.place, column)) return true;
      // An amount that drops to 0, such as a lost discount, does not count as merely another price.
      const isOtherNumber = Number(value) * Number(expected) > 0 || (expected === "0" && isNumeric(value));
      if (accepts && !isFixed?.(column) && (acceptsAll || isOtherNumber)) return true;
      if (value === null || expected === null) return false;
      // A service may stop a balance at 0 instead of making it negative. That only hides the overdraft, so the smaller
      // debit still counts as a full one.
      if (Number(value) === 0 && stepIn(usual, column) < 0 && ofOther(row)) return true;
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
    else if (accepts || !usual.before || !isLike({ ...usual, before: now, after: now }, usual)) return false;
  }
  const isAdded = (row: ChangedRow): boolean => !unmatched.has(row) && addsTo(row, ofOther(row), leeway);
  return ![...unmatched].some(ofOther) && booking.rows.some(isAdded);
}

/** Lists the columns in which a customer who came second (`booking`) differs from the same customer `alone`. */
export function differingColumns(booking: Booking, alone: Booking): readonly string[] {
  return alone.rows.flatMap((usual) => {
    const [closest = []] = booking.rows
      .filter(({ place }) => place === usual.place)
      .map((row) => otherCells(row, usual))
      .sort((one, next) => one.length - next.length);
    return closest.map(({ column }) => `${usual.place}.${column}`);
  });
}

/**
 * Lists the columns in which the write `row` differs from `usual`, which is what the request writes without a
 * competitor. A number that both change by the same amount does not count, nor does a cell that neither has changed.
 */
function otherCells(row: ChangedRow, usual: ChangedRow) {
  const lists = [...grownLists(usual).keys()];
  const [now, then] = [cellsAround(row, lists), cellsAround(usual, lists)];
  return Object.keys({ ...now.after, ...then.after }).flatMap((column) => {
    const [value = null, expected = null] = [now.after[column], then.after[column]];
    const step = usual.before ? stepIn(usual, column) : Number(expected);
    const isKept = [now, then].every(({ before, after }) => before && before[column] === after[column]);
    return value === expected || isKept || (step !== 0 && stepIn(row, column) === step)
      ? []
      : { column, value, expected };
  });
}

/** The cells of a row before and after a write. For each of the `lists`, only the added items are kept. */
function cellsAround({ before, after = {} }: ChangedRow, lists: readonly string[]) {
  const isInList = (column: string) => lists.some((list) => `${column}/`.startsWith(`${list.replace(LENGTH, "")}/`));
  const outside = (row: Row): Row =>
    Object.fromEntries(Object.entries(cellsOf(row)).filter(([column]) => !isInList(column)));
  const added = lists.map((list) => {
    const [old = [], items = []] = [listsOf(before).get(list), listsOf(after).get(list)];
    const isAppended = old.every((item, at) => item === items[at]);
    const fresh = isAppended ? items.slice(old.length) : items.filter((item) => !old.includes(item));
    return [list.replace(LENGTH, ""), `[${fresh}]`];
  });
  return { before: before && outside(before), after: { ...outside(after), ...cellsOf(Object.fromEntries(added)) } };
}

/** Lists the numbers, and the lengths of lists, that two writes to one row have changed by the same amount. */
function movedAlike(row: ChangedRow, theirs: ChangedRow | undefined): readonly string[] {
  return [...Object.keys(cellsOf(row.after ?? {})), ...grownLists(row).keys()].filter((column) => {
    const step = stepIn(row, column);
    return theirs && step !== 0 && step === (theirs.before ? stepIn(theirs, column) : numberIn(theirs.after, column));
  });
}

/**
 * Whether the write `row` is an additional effect, and does not merely overwrite the other customer's write (`theirs`).
 * It is additional if only this customer wrote the row, or if both changed a number by the same amount. It is also
 * additional if it replaces a value that the other customer has put into an empty column, such as `booked_by`.
 */
function addsTo(row: ChangedRow, theirs: ChangedRow | undefined, { accepts, varies }: Leeway): boolean {
  if (theirs === undefined) return true;
  const isTakenOver = ([column, value]: readonly [string, string | null]): boolean =>
    theirs.before?.[column] === null &&
    row.before?.[column] !== value &&
    (isId(column) || !(varies(row.place, column) || WHOLE_TIME.test(value ?? "")));
  return (
    Object.entries(row.after ?? {}).some(isTakenOver) ||
    movedAlike(row, theirs).some((column) => accepts || !SEEN.test(nameOf(column)))
  );
}

/**
 * Lists the columns in which two customers stored the same value, such as an invoice number, when their requests were
 * interleaved (`now`). A column counts only if they store different values when one customer starts after the other has
 * finished (`inTurn`). In both arguments, the customer who finished first is at index 0.
 * `isHandedOut` is true if the service gave the value to the customer, and should give it to no other customer.
 * With `isOneUser`, both may refer to an object that one of them created. The search of states checks that second use.
 */
export function doubledColumns(
  now: readonly [Booking, Booking],
  inTurn: readonly [Booking, Booking],
  isOneUser = false,
) {
  const [[first, second], [firstInTurn, secondInTurn]] = [now, inTurn];
  return second.rows.flatMap((row) =>
    Object.entries(cellsOf(row.after ?? {})).flatMap(([column, value]) => {
      // Two timestamps may be equal by chance, so skip them. Keep a full minute, which may be an appointment's start.
      if (value === null || (WHOLE_TIME.test(value) && epochMsOf(value) % MINUTE_MS !== 0)) return [];
      const cellIn = ({ place, after = {} }: ChangedRow) => (place === row.place ? cellsOf(after)[column] : undefined);
      const holders = ({ rows }: Booking) => rows.filter((one) => cellIn(one) === value);
      const isTwice = holders(first).some((one) => one.id !== row.id && second.rowAt(one) !== undefined);
      const next = secondInTurn.rows.flatMap((one) => cellIn(one) || []);
      const differsInTurn = holders(firstInTurn).length > 0 && next.length > 0 && !next.includes(value);
      if (!isTwice || !differsInTurn || isStillOffered(value, second, secondInTurn)) return [];
      // A value is used up if a list stops offering it, or if it counts up. Any other number may be a price. Ids count
      // up too, but many rows may refer to one object, as two payments do to one cart.
      const isReference = /(^|_)id$/.test(nameOf(column)) || row.table.types?.[column] === "id";
      if (isReference && isOneUser && now.some((one) => one.hasCreated(value))) return [];
      const isUsedUp =
        second.choices.some(({ chosen, offered }) => chosen === value && offered.includes(value)) ||
        (!isReference && (!isNumeric(value) || next.some((one) => Number(one) === Number(value) + 1)));
      const isHandedOut = second.wasGiven(value) && isUsedUp && !SEEN.test(nameOf(column));
      return { site: `${row.place}.${column}`, isHandedOut };
    }),
  );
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

/** Converts a column's name, or a path into a JSON column, to snake case: `data/seatId` becomes `data_seat_id`. */
function nameOf(column: string): string {
  return snakeCased(column).replaceAll("/", "_");
}

function isSent({ sent }: Booking, column: string, cell: string): boolean {
  return sent.some(({ name, value }) => value === cell && (!/^\d{1,3}$/.test(cell) || likenessOf(name, column) > 0));
}

/** Whether the value is an id, a time, or a code, which differ between customers. A status or an amount must not. */
function mayDiffer({ table }: ChangedRow, column: string, value: string): boolean {
  if (isId(column) || table.key.includes(column) || table.types?.[column] === "id" || WHOLE_TIME.test(value))
    return true;
  return !isNumeric(value) && !WORD.test(value);
}
