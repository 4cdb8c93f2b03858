/** Describes a harm so that two runs can compare it, although their tests may draw different data. */
import { DAY_MS } from "../../core/duration.ts";
import { daysIn } from "../../model/run/deadline.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import type { Row } from "../../model/run/store-state.ts";
import { writesOnce } from "./right-ends.ts";
import { amountsIn, isOfState } from "./roles/shown-difference.ts";

/** One wrong row, call, or cell. */
export interface Mark {
  /** The table or call, or else the response or a rule. */
  readonly place: string;
  /** What is wrong there: the kind of row, the column, and whether its amount is too high or too low. */
  readonly name: string;
  readonly column?: string;
  /** The number of wrong rows or calls. A wrong amount counts in multiples of what one request moves. */
  readonly size: number;
  /** The wrong amount itself, and what one request moves there. Absent if no amount is wrong. */
  readonly amount?: { readonly total: number; readonly step: number };
  /** How far a timestamp is from the right one. */
  readonly seconds?: number;
  /** For a new row or a call: its cells, and those of all that one request makes in that place. */
  readonly row?: { readonly cells: Row; readonly among: readonly Row[] };
  /** For a wrong word or flag: both values. A test draws no state, so a state is compared in any case. */
  readonly word?: { readonly actual: string | null; readonly expected: string | null; readonly isState: boolean };
}

/** Removes the error of binary fractions before a size is rounded up. */
export const ROUNDING = 1e-6;

/** A whole row or call gets one mark, and a further one for each of its amounts. */
export function marksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  return differences.flatMap((one) => marksWith(group, one, amountsIn(group, one)));
}

/** Takes each number for an amount, because another run may have other evidence on which ones are. */
export function allMarksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  const numbersIn = ({ cells }: StateChange) => Object.keys(cells).filter((column) => isNumeric(cells[column]));
  return differences.flatMap((one) => marksWith(group, one, numbersIn(one.change)));
}

function marksWith(group: RouteGroup, difference: StateDifference, amounts: readonly string[]): readonly Mark[] {
  const { change, side } = difference;
  const { place, kind, cells } = change;
  const own = writesOnce(group).filter((one) => one.place === place);
  const among = own.filter((one) => one.kind === kind).map((one) => one.cells);
  const whole: Mark = {
    place,
    name: `${place}:${side === "other" ? "" : ` ${side} ${kind}`}`,
    size: 1,
    ...(kind !== "update" && { row: { cells, among } }),
  };
  const ofColumn = (column: string, amount: number, seconds = 0): Mark => {
    const [total, step] = [Math.abs(amount), Math.max(0, ...own.map((one) => Math.abs(stepOf(one, column)))) || 1];
    return {
      ...whole,
      name: `${whole.name} ${steadyPathOf(column)}${amount < 0 || seconds < 0 ? " down" : ""}`,
      column,
      size: Math.max(1, Math.ceil(total / step - ROUNDING)),
      seconds: Math.abs(seconds),
      ...(total > 0 && { amount: { total, step } }),
    };
  };
  if (difference.side !== "other") return [whole, ...amounts.map((one) => ofColumn(one, stepOf(change, one)))];
  const { column, actual, expected } = difference;
  const mark = ofColumn(column, distance(actual, expected), secondsLate(difference));
  return [
    [actual, expected].every(isWord) ? { ...mark, word: { actual, expected, isState: isOfState(difference) } } : mark,
  ];
}

/** A part of a JSON path with a digit is an index or an id, which may differ between runs. */
export function steadyPathOf(column: string): string {
  return column.replaceAll(/\/[^/]*\d[^/]*/g, "/*");
}

/** Ids, times, and long texts are masked, and stand in brackets. */
function isWord(value: string | null): boolean {
  return value === null || !(isNumeric(value) || /^[[<]/.test(value));
}

/** How much later a timestamp is than the right one. Zero for any other value. */
function secondsLate(difference: StateDifference & { side: "other" }): number {
  const [actual, expected] = [daysIn(difference.actual), daysIn(difference.expected)];
  const days = actual === undefined || expected === undefined ? 0 : actual - expected;
  return difference.laterBy ?? (days * DAY_MS) / 1000;
}

function stepOf({ cells, was }: StateChange, column: string): number {
  return distance(cells[column], was?.[column] ?? "0");
}

function distance(value: string | null | undefined, from: string | null): number {
  return isNumeric(value) && isNumeric(from) ? Number(value) - Number(from) : 0;
}
