/**
 * Recognizes a counter that has skipped a number. The request adds one to the counter, and gives that number to its new
 * row. A sequence may skip numbers, and an invoice number often may not, so only the owner can tell.
 */

import type { RouteGroup } from "../../../model/run/route-group.ts";
import { type Changes, type StateChange, siteOfDifference } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../model/run/usual-names.ts";
import { isSurplus } from "../differences.ts";
import { writesOnce } from "../right-ends.ts";
import type { DifferenceContext } from "../signs.ts";
import { isBookkeeping } from "./names.ts";
import { isKnownQuantity } from "./quantities.ts";

/** Matches `7`, and the end of `INV-0007`. A single digit at the end of a text equals a counter too often by chance. */
const SERIAL = /^\d+$|(?<![\d.])\d{2,}$/;

interface Cell {
  readonly change: StateChange;
  readonly column: string;
  readonly site: string;
  readonly number: number;
}

/** The counter and the column that gets its numbers, if the difference is in one of them and is only a gap. */
export function skippedNumberIn({
  group,
  trial,
  difference,
  differences,
}: Omit<DifferenceContext, "clean" | "explainsResponses">) {
  if (difference.side !== "other") return undefined;
  const cells = cellsIn(group, writesOnce(group));
  const pairs = cells
    .filter(({ change, column, number }) => number - Number(change.was?.[column] ?? 0) === 1)
    .filter(({ site }) => differences.some((one) => siteOfDifference(one) === site && isSurplus(one)))
    .flatMap((counter) => cells.flatMap((copy) => (isCopyOf(counter, copy) ? { counter: counter.site, copy } : [])));
  const pair = pairs.find(({ counter, copy }) => {
    if (![counter, copy.site].includes(siteOfDifference(difference))) return false;
    if (differences.some(({ side, change }) => side !== "other" && change.place === copy.change.place)) return false;
    const drawn = cellsIn(group, trial.end.changes).flatMap(({ site, number }) => (site === copy.site ? number : []));
    return drawn.length > 0 && new Set(drawn).size === drawn.length;
  });
  return pair && ([pair.counter, pair.copy.site] as const);
}

/** Whether a new row got its number from this counter, which holds either the last number or the next one. */
function isCopyOf({ change, number }: Cell, copy: Cell): boolean {
  return copy.change.kind === "insert" && copy.change !== change && [number, number - 1].includes(copy.number);
}

/** The cells that may hold a serial number. References, amounts, and counts of tries do not. */
function cellsIn(group: RouteGroup, changes: Changes): readonly Cell[] {
  return changes.flatMap((change) =>
    Object.entries(change.cells).flatMap(([column, value]): Cell | [] => {
      const [site, number] = [`${change.place}.${column}`, Number(SERIAL.exec(value ?? "")?.[0])];
      if (change.kind === "call" || !(number > 0)) return [];
      const isOther =
        group.facts.evidence.numbers[site]?.type === "id" ||
        isKnownQuantity(group, site) ||
        isNamedAsQuantity(column) ||
        isBookkeeping(column);
      return isOther ? [] : { change, column, site, number };
    }),
  );
}
