/** Chooses which difference and which amount a message names. */

import type { ConfirmedTrial } from "../../../model/run/recipe.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity, isState } from "../../../model/run/usual-names.ts";
import { whereClauseOf } from "../../../model/text/sql.ts";
import { isExtraRow } from "../differences.ts";
import { isNamedAsCode, isNamedAsRecord } from "./names.ts";
import { hasClearQuantity, isKnownQuantity, quantitiesIn } from "./quantities.ts";
import { amountIn } from "./rank.ts";

/** Ids and codes whose names are one word, such as `pid`, `txid`, or `revtype`. */
const JOINED_CODE = /([pxuo]id|type|code)$/i;

const STATISTICS = /(^|[._])(analytics|stat(istic)?s|metrics)(_|$)/i;

/**
 * Moves statistics behind a wrong call or state, on which a user or a later request depends. A number that counts
 * requests is a statistic, unless a statement of the trial tests it.
 */
export function withStatisticsLast(
  ranked: readonly StateDifference[],
  { trace }: ConfirmedTrial,
): readonly StateDifference[] {
  const tested = new Set(
    trace?.steps.flatMap((step) => (step.type === "statement" ? whereClauseOf(step.text).split(/\W+/) : [])),
  );
  const isNamedSo = ({ change }: StateDifference): boolean => STATISTICS.test(change.place);
  const isCounter = (one: StateDifference): boolean =>
    one.side === "other" &&
    !isState(one.column) &&
    !tested.has(one.column.toLowerCase()) &&
    Number(one.expected) - Number(one.change.kind === "insert" ? 0 : one.change.was?.[one.column]) === 1;
  const hasWorse = ranked.some(({ change, column = "" }) => change.kind === "call" || isState(column));
  const rankOf = (one: StateDifference): number => Number(isNamedSo(one) || (hasWorse && isCounter(one)));
  return ranked.toSorted((one, other) => rankOf(one) - rankOf(other));
}

/**
 * New rows are paired by similarity, so a second row can also appear as a different cell, such as a process id. The
 * extra row is then the difference to report, unless the cell holds an amount or a state. The same holds for a cell of
 * a session or a log, which only follows from that row.
 */
export function mainDifference(worst: StateDifference, all: readonly StateDifference[]): StateDifference {
  if (worst.side !== "other" || isNamedAsQuantity(worst.column) || isState(worst.column)) return worst;
  const { kind, place } = worst.change;
  const rows = all.filter(isExtraRow);
  const own = kind === "insert" ? rows.find(({ change }) => change.place === place) : undefined;
  return own ?? (isNamedAsRecord(place) ? rows[0] : undefined) ?? worst;
}

/** The column of a new row, or the field of a call, that a message may quote as its amount. */
export function shownAmountIn(group: RouteGroup, difference: StateDifference): string | undefined {
  return difference.change.kind === "call" ? amountIn(group, difference) : amountsIn(group, difference)[0];
}

/** All columns of a new row, or fields of a call, that hold an amount. The likeliest comes first. */
export function amountsIn(group: RouteGroup, difference: StateDifference): readonly string[] {
  const { change } = difference;
  const likeliest = amountIn(group, difference);
  return [...new Set([likeliest ?? [], quantitiesIn(group, change)].flat())].filter((column) => {
    if (change.kind === "call" && column === likeliest) return true;
    if (isNamedAsCode(column) || JOINED_CODE.test(column)) return false;
    if (isNamedAsQuantity(column) || isKnownQuantity(group, `${change.place}.${column}`)) return true;
    const cells = { [column]: change.cells[column] ?? null };
    return hasClearQuantity(group, { side: "extra", change: { ...change, cells } });
  });
}

/** A wrong state is always shown, however many other places are wrong. */
export function isOfState({ column = "" }: StateDifference): boolean {
  return isState(column);
}
