/** Describes a harm so that two runs can compare it, although their tests may draw different data. */
import { DAY_MS } from "../../core/duration.ts";
import { grouped } from "../../core/grouped.ts";
import { daysIn, FINEST_SECONDS } from "../../model/run/deadline.ts";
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
  /** How far a timestamp is from the right one. Absent if no timestamp is wrong. */
  readonly seconds?: number;
}

/** Removes the error of binary fractions before a size is rounded up. */
const ROUNDING = 1e-6;
/** If the test has drawn another amount, the wrong share of it may be larger by this factor. */
const SHARE_SLACK = 1.25;
/** The same extension may be longer by this factor on another day, because months differ in length. */
const TIME_SLACK = 31 / 28;

export function marksOf(group: RouteGroup, differences: readonly StateDifference[]): readonly Mark[] {
  const all = differences.map((one) => markOf(group, one));
  return [...grouped(all, ({ name }) => name).values()].map((same) => {
    const sumOf = (part: (mark: Mark) => number | undefined) => same.reduce((sum, one) => sum + (part(one) ?? 0), 0);
    const amount = {
      total: sumOf((one) => one.amount?.total),
      step: Math.max(...same.map((one) => one.amount?.step ?? 0)),
    };
    const seconds = sumOf((one) => one.seconds);
    return {
      ...same[0],
      size: sumOf(({ size }) => size),
      ...(amount.total > 0 && { amount }),
      ...(seconds > 0 && { seconds }),
    };
  });
}

/** Whether `others` has each of `marks`, at most `times` smaller. */
export function isWithin(marks: readonly Mark[], others: readonly Mark[], times = 1): boolean {
  const covers = (other: Mark, mark: Mark): boolean =>
    other.name === mark.name &&
    other.size * times >= mark.size &&
    coversAmount(other, mark, times) &&
    (mark.seconds ?? 0) <= (other.seconds ?? 0) * times * TIME_SLACK + FINEST_SECONDS;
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
  const seconds = secondsLate(difference);
  const name = `${place}: ${what}${amount < 0 || seconds < 0 ? " down" : ""}`;
  return { place, name, size, seconds: Math.abs(seconds), ...(total > 0 && { amount: { total, step } }) };
}

/** How much later a timestamp is than the right one. Zero for any other difference. */
function secondsLate(difference: StateDifference): number {
  if (difference.side !== "other") return 0;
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
