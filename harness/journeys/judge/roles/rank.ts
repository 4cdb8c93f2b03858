/** Which of the differences of a failure does the most harm. Values decide, and a name only breaks a tie or lowers a log. */
import { byRanks } from "../../../core/by-ranks.ts";
import { DAMAGES, type Damage } from "../../../model/run/damage.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { isBookkeeping, isNamedAsCode, isNamedAsQuantity, isNamedAsRecord, isState, mayBeLog } from "./names.ts";
import { amountOfCall, hasClearQuantity, isOtherNumber, quantitiesIn } from "./quantities.ts";
import { promisesOnce } from "./roles.ts";

/** The worst first. */
export function byHarm(group: RouteGroup, differences: readonly StateDifference[]): readonly StateDifference[] {
  const ranks = new Map(differences.map((one) => [one, ranksOf(group, one)]));
  return differences.toSorted((one, other) => byRanks(ranks.get(one) ?? [], ranks.get(other) ?? []));
}

export function damageOf(group: RouteGroup, difference: StateDifference): Damage {
  const { change, side } = difference;
  if (change.kind === "call") return amountOfCall(change) ? "wrong-amount" : "wrong-call";
  if (side === "other") return damageOfCell(group, difference);
  if (isCopyOfWork(change.place)) return "other";
  if (change.kind === "delete") return side === "extra" ? "undone-state" : "other";
  return amountIn(group, difference) === undefined ? "other" : "row-with-amount";
}

/** The column of a new row that books an amount. A price or a goal only describes its row, unless "once" is promised. */
export function amountIn(group: RouteGroup, difference: StateDifference): string | undefined {
  const { change } = difference;
  if (change.kind === "call") return amountOfCall(change);
  const columns = quantitiesIn(group, change);
  const booked = columns.find((column) => isNamedAsQuantity(column) || Number(change.cells[column]) < 0);
  return booked ?? (promisesOnce(group) && hasClearQuantity(group, difference) ? columns[0] : undefined);
}

function damageOfCell(group: RouteGroup, difference: StateDifference & { side: "other" }): Damage {
  const { change, column, actual, expected, laterBy } = difference;
  if (isState(column)) return "undone-state";
  if (laterBy !== undefined) return "wrong-amount";
  if (isOtherNumber(group, difference)) return isId(column) ? "undone-state" : "wrong-amount";
  // A long text is hashed. A state is short.
  const isText = [actual, expected].some((value) => value?.startsWith("["));
  return change.kind === "update" && !isText && !isBookkeeping(column) ? "undone-state" : "other";
}

function ranksOf(group: RouteGroup, difference: StateDifference): readonly number[] {
  const { change, column = "" } = difference;
  const { route, evidence } = group.facts;
  const size = difference.side === "other" ? Math.abs(Number(difference.actual) - Number(difference.expected)) : 0;
  return [
    DAMAGES.indexOf(damageOf(group, difference)),
    Number(isCopyOfWork(change.place)) + Number(/audit/i.test(change.place)),
    Number(change.kind !== "call"),
    Number(!isState(column)),
    Number(!hasClearQuantity(group, difference)),
    -(size || 0),
    Number(!route.includes(baseNameOf(change.place))),
    Number(evidence?.polled.includes(change.place) === true),
    Number(difference.side === "other"),
    change.place.length,
  ];
}

/** Its rows follow from the work of a request, and are seldom that work. */
function isCopyOfWork(place: string): boolean {
  return isNamedAsRecord(place) || mayBeLog(place) || /outbox/i.test(place);
}

/** A serial number is a count, and a wrong one is a wrong amount. */
function isId(column: string): boolean {
  return isNamedAsCode(column) && !/number$/i.test(column);
}
