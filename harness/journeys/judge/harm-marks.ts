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
  /** The wrong amount itself, and its exact share of what one request moves. Absent if no amount is wrong. */
  readonly amount?: { readonly total: number; readonly share: number };
}

/** Removes the error of binary fractions before a size is rounded up. */
const ROUNDING = 1e-6;
/** A share may grow by this factor, because a test may draw other amounts in each run. */
const SHARE_SLACK = 1.25;

export function marksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  const all = differences.map((one) => markOf(group, one));
  return [...grouped(all, ({ name }) => name).values()].map((same) => {
    const sumOf = (part: (mark: Mark) => number | undefined) => same.reduce((sum, one) => sum + (part(one) ?? 0), 0);
    const amount = { total: sumOf((one) => one.amount?.total), share: sumOf((one) => one.amount?.share) };
    return { ...same[0], size: sumOf(({ size }) => size), ...(amount.total > 0 && { amount }) };
  });
}

/** Whether `others` has each of `marks`, at most `times` smaller. */
export function isWithin(marks: readonly Mark[], others: readonly Mark[], times = 1): boolean {
  const covers = (other: Mark, mark: Mark): boolean =>
    other.name === mark.name && other.size * times >= mark.size && coversAmount(other, mark, times);
  return marks.every((mark) => others.some((other) => covers(other, mark)));
}

/** A fixed fee keeps its total with other test data, and a doubled payment keeps its share. */
function coversAmount({ amount: before }: Mark, { amount: now }: Mark, times: number): boolean {
  if (before === undefined || now === undefined) return true;
  return now.total <= before.total * times + ROUNDING || now.share <= before.share * times * SHARE_SLACK;
}

function markOf(group: RouteGroup, difference: StateDifference): Mark {
  const { change, side } = difference;
  const { place, kind } = change;
  const column = difference.column ?? shownAmountIn(group, difference) ?? "";
  const amount = side === "other" ? distance(difference.actual, difference.expected) : stepOf(change, column);
  const steps = writesOnce(group).map((one) => (one.place === place ? Math.abs(stepOf(one, column)) : 0));
  const [total, step] = [Math.abs(amount), Math.max(0, ...steps) || 1];
  const size = Math.max(1, Math.ceil(total / step - ROUNDING));
  const what = side === "other" ? column.split("/", 1) : `${side} ${kind}`;
  const name = `${place}: ${what}${amount < 0 ? " down" : ""}`;
  return { place, name, size, ...(total > 0 && { amount: { total, share: total / step } }) };
}

function stepOf({ cells, was }: StateChange, column: string): number {
  return distance(cells[column], was?.[column] ?? "0");
}

function distance(value: string | null | undefined, from: string | null): number {
  return isNumeric(value) && isNumeric(from) ? Number(value) - Number(from) : 0;
}
