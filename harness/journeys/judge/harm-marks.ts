/** Describes a harm so that two runs can compare it, although their tests may draw different data. */
import { grouped } from "../../core/grouped.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import { writesOnce } from "./right-ends.ts";
import { shownAmountIn } from "./roles/shown-difference.ts";

export interface Mark {
  /** The table or call, or else the response or a rule. */
  readonly place: string;
  /** What is wrong there: the kind of row or the column, and whether its amount is too high or too low. */
  readonly name: string;
  /** The number of wrong rows or calls. A wrong amount counts in multiples of what one request moves. */
  readonly size: number;
}

/** Removes the error of binary fractions before a size is rounded up. */
const ROUNDING = 1e-6;

export function marksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  const all = differences.map((one) => markOf(group, one));
  return [...grouped(all, ({ name }) => name).values()].map((same) => ({
    ...same[0],
    size: same.reduce((sum, { size }) => sum + size, 0),
  }));
}

/** Whether `others` has each of `marks`, at most `times` smaller. */
export function isWithin(marks: readonly Mark[], others: readonly Mark[], times = 1): boolean {
  return marks.every(({ name, size }) => others.some((other) => other.name === name && other.size * times >= size));
}

function markOf(group: RouteGroup, difference: StateDifference): Mark {
  const { change, side } = difference;
  const { place, kind } = change;
  const column = difference.column ?? shownAmountIn(group, difference) ?? "";
  const amount = side === "other" ? distance(difference.actual, difference.expected) : stepOf(change, column);
  const steps = writesOnce(group).map((one) => (one.place === place ? Math.abs(stepOf(one, column)) : 0));
  const size = Math.max(1, Math.ceil(Math.abs(amount) / (Math.max(0, ...steps) || 1) - ROUNDING));
  const what = side === "other" ? column.split("/", 1) : `${side} ${kind}`;
  return { place, name: `${place}: ${what}${amount < 0 ? " down" : ""}`, size };
}

function stepOf({ cells, was }: StateChange, column: string): number {
  return distance(cells[column], was?.[column] ?? "0");
}

function distance(value: string | null | undefined, from: string | null): number {
  return isNumeric(value) && isNumeric(from) ? Number(value) - Number(from) : 0;
}
