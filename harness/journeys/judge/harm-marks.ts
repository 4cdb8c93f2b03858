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
  /** The wrong amount itself, and what one request moves there. Absent if no amount is wrong. */
  readonly amount?: { readonly total: number; readonly step: number };
}

/** Removes the error of binary fractions before a size is rounded up. */
const ROUNDING = 1e-6;
/** If the test has drawn another amount, the wrong share of it may be larger by this factor. */
const SHARE_SLACK = 1.25;

export function marksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  const all = differences.map((one) => markOf(group, one));
  return [...grouped(all, ({ name }) => name).values()].map((same) => {
    const sumOf = (part: (mark: Mark) => number | undefined) => same.reduce((sum, one) => sum + (part(one) ?? 0), 0);
    const amount = {
      total: sumOf((one) => one.amount?.total),
      step: Math.max(...same.map((one) => one.amount?.step ?? 0)),
    };
    return { ...same[0], size: sumOf(({ size }) => size), ...(amount.total > 0 && { amount }) };
  });
}

/** Whether `others` has each of `marks`, at most `times` smaller. */
export function isWithin(marks: readonly Mark[], others: readonly Mark[], times = 1): boolean {
  const covers = (other: Mark, mark: Mark): boolean =>
    other.name === mark.name && other.size * times >= mark.size && coversAmount(other, mark, times);
  return marks.every((mark) => others.some((other) => covers(other, mark)));
}

/**
 * Whether `marks` has each amount of `others` in full, if there are several. They may balance each other, as a debit
 * and a credit do, so less of one is more harm.
 */
export function keepsAmounts(marks: readonly Mark[], others: readonly Mark[]): boolean {
  const amounts = others.filter(({ amount }) => amount !== undefined);
  const isKept = (other: Mark) => marks.some((mark) => mark.name === other.name && coversAmount(mark, other, 1));
  return amounts.length < 2 || amounts.every(isKept);
}

/** A fixed fee keeps its total with other test data, and a doubled payment keeps its share. */
function coversAmount({ amount: larger }: Mark, { amount }: Mark, times: number): boolean {
  if (larger === undefined || amount === undefined) return amount === undefined;
  const scale = amount.step === larger.step ? 1 : Math.max(1, (SHARE_SLACK * amount.step) / larger.step);
  return amount.total <= larger.total * times * scale + ROUNDING;
}

function markOf(group: RouteGroup, difference: StateDifference): Mark {
  const { change, side } = difference;
  const { place, kind } = change;
  const column = difference.column ?? shownAmountIn(group, difference) ?? "";
  const amount = side === "other" ? distance(difference.actual, difference.expected) : stepOf(change, column);
  const steps = writesOnce(group).map((one) => (one.place === place ? Math.abs(stepOf(one, column)) : 0));
  const [total, step] = [Math.abs(amount), Math.max(0, ...steps) || 1];
  const size = Math.max(1, Math.ceil(total / step - ROUNDING));
  // A part of a JSON path with a digit is an index or an id, which may differ between runs.
  const what = side === "other" ? column.replaceAll(/\/[^/]*\d[^/]*/g, "/*") : `${side} ${kind}`;
  const name = `${place}: ${what}${amount < 0 ? " down" : ""}`;
  return { place, name, size, ...(total > 0 && { amount: { total, step } }) };
}

function stepOf({ cells, was }: StateChange, column: string): number {
  return distance(cells[column], was?.[column] ?? "0");
}

function distance(value: string | null | undefined, from: string | null): number {
  return isNumeric(value) && isNumeric(from) ? Number(value) - Number(from) : 0;
}
