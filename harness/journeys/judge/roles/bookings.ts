/** Picks the calls and the booked amounts out of the changes of a request. */

import type { EffectPattern } from "../../../model/run/effect-bound.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateChange, StateDifference } from "../../../model/run/state-changes.ts";
import { differencesBetween, isNumeric } from "../../../model/run/state-changes.ts";
import { isListedIn } from "../differences.ts";
import { doubtAboutCall } from "./calls.ts";
import { isNamedAsAmount } from "./names.ts";
import { hasClearQuantity, likelyAmountOfCall, movesAmount, quantitiesIn } from "./quantities.ts";
import { amountIn, byHarm } from "./rank.ts";
import { isRecord } from "./roles.ts";

export function bookingsIn(group: RouteGroup, changes: readonly StateChange[]): readonly EffectPattern[] {
  const isBooking = (one: StateDifference): boolean => {
    if (isListedIn(group.rules.ignore, one) || isRecord(group, one)) return false;
    if (one.change.kind === "call") return !doubtAboutCall(group, one);
    const hasAmount = one.side === "other" || hasClearQuantity(group, one) || amountIn(group, one) !== undefined;
    return movesAmount(group, one) && hasAmount;
  };
  const bookings = differencesBetween(changes, [], group.facts.varying).filter(isBooking);
  const { numbers } = group.facts.evidence;
  const sizeOf = (cell: string | null | undefined): number => Math.abs(Number(cell));
  const sums = runningSumsIn(changes);
  return byHarm(group, bookings).map(({ change, column }) => {
    const { place, kind, cells } = change;
    if (column !== undefined) return { place, column };
    // A second order without the discount of the first one is another booking. A running balance always differs.
    const amounts =
      kind === "call"
        ? [likelyAmountOfCall(group, change) ?? []].flat()
        : quantitiesIn(group, change).filter(isNamedAsAmount);
    const isSum = (name: string): boolean =>
      numbers[`${place}.${name}`]?.isRunningSum === true || sums.has(Number(cells[name])) || /balance/i.test(name);
    const left = amounts.filter((name) => !isSum(name));
    // The first row of a ledger has its amount twice, and no earlier row shows which column is the sum.
    const own = left.filter((name, at) => left.findIndex((one) => sizeOf(cells[one]) === sizeOf(cells[name])) === at);
    return { place, cells: Object.fromEntries(own.map((name) => [name, cells[name] ?? null])) };
  });
}

/** The values of each updated number before and after the request, unless the request moves a number by that much. */
function runningSumsIn(changes: readonly StateChange[]): ReadonlySet<number> {
  const pairs = changes.flatMap(({ cells, was = {} }) =>
    Object.keys(was).flatMap((name) =>
      isNumeric(was[name]) ? [[Number(was[name]), Number(cells[name])] as const] : [],
    ),
  );
  const moves = new Set(pairs.map(([from, to]) => Math.abs(to - from)));
  return new Set(pairs.flat().filter((sum) => !moves.has(Math.abs(sum))));
}
