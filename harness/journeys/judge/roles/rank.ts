/** Ranks the differences of a failed trial by harm. Values decide first. Names only break ties and rank logs lower. */

import { byRanks } from "../../../core/by-ranks.ts";
import { DAMAGES, type Damage } from "../../../model/run/damage.ts";
import { isMail } from "../../../model/run/plain-places.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity, isState } from "../../../model/run/usual-names.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { isBookkeeping, isNamedAsCode, isNamedAsRecord, mayBeLog } from "./names.ts";
import { amountOfCall, hasClearQuantity, isOtherNumber, quantitiesIn } from "./quantities.ts";
import { promisesOnce } from "./roles.ts";

const MOVES_MONEY = /refund|pay|transfer|withdraw|disburse|charge|capture|debit/i;
const NOTIFIES = /hook|notif|callback|mail|sms|message|slack|receipt|\bevents?\b/i;

/** Sorts the differences so that the most harmful comes first. Among equal harms, the tables in `contested` lead. */
export function byHarm(
  group: RouteGroup,
  differences: readonly StateDifference[],
  contested: readonly string[] = [],
): readonly StateDifference[] {
  const ranks = new Map(differences.map((one) => [one, ranksOf(group, one, contested)]));
  return differences.toSorted((one, other) => byRanks(ranks.get(one) ?? [], ranks.get(other) ?? []));
}

export function damageOf(group: RouteGroup, difference: StateDifference): Damage {
  const { change, side } = difference;
  if (change.kind === "call" && isNotification(change)) return "wrong-message";
  if (change.kind === "call") return amountOfCall(group, change) ? "wrong-amount" : "wrong-call";
  if (side === "other") return damageOfCell(group, difference);
  if (isCopyOfWork(change.place)) return "other";
  if (change.kind === "delete") return side === "extra" ? "undone-state" : "other";
  return amountIn(group, difference) === undefined ? "wrong-row" : "row-with-amount";
}

/**
 * Finds the column in which a new row books an amount.
 * A descriptive number, such as a price, counts only if the request must be idempotent.
 */
export function amountIn(group: RouteGroup, difference: StateDifference): string | undefined {
  const { change } = difference;
  if (change.kind === "call") return amountOfCall(group, change);
  const columns = quantitiesIn(group, change);
  const booked = columns.find(
    (column) => isNamedAsQuantity(column) || (Number(change.cells[column]) < 0 && !isId(column)),
  );
  return booked ?? (promisesOnce(group) && hasClearQuantity(group, difference) ? columns[0] : undefined);
}

function damageOfCell(group: RouteGroup, difference: StateDifference & { side: "other" }): Damage {
  const { change, column, laterBy } = difference;
  if (isState(column)) return "undone-state";
  if (laterBy !== undefined) return "wrong-amount";
  if (isOtherNumber(group, difference)) return isId(column) ? "undone-state" : "wrong-amount";
  return change.kind === "update" && !hasLongText(difference) && !isBookkeeping(column) ? "undone-state" : "other";
}

/**
 * Whether the actual or the expected value is a long text, and so not a status. The history stores a long text as a
 * hash in square brackets.
 */
function hasLongText(difference: StateDifference): boolean {
  return difference.side === "other" && [difference.actual, difference.expected].some((one) => one?.startsWith("["));
}

function ranksOf(group: RouteGroup, difference: StateDifference, contested: readonly string[]): readonly number[] {
  const { change, column = "" } = difference;
  const { route, evidence } = group.facts;
  const damage = damageOf(group, difference);
  const mayOnlyReport = change.kind === "call" && damage === "wrong-amount" && !MOVES_MONEY.test(change.place);
  const size = difference.side === "other" ? Math.abs(Number(difference.actual) - Number(difference.expected)) : 0;
  const isTextOfCall = change.kind === "call" && damage !== "wrong-amount" && hasLongText(difference);
  return [
    // Rank a wrong text in an outgoing call, such as a mail, last. It usually only follows from wrong database rows.
    Number(isTextOfCall),
    // A call that is not known to move money may only report an amount, so money in a table comes before it.
    mayOnlyReport ? DAMAGES.indexOf("row-with-amount") + 0.5 : DAMAGES.indexOf(damage),
    Number(isCopyOfWork(change.place)) + Number(/audit/i.test(change.place)),
    Number(change.kind !== "call"),
    Number(!contested.includes(baseNameOf(change.place))),
    Number(!isState(column)),
    Number(!hasClearQuantity(group, difference)),
    -(size || 0),
    Number(!route.includes(baseNameOf(change.place))),
    Number(evidence.polled.includes(change.place)),
    Number(difference.side === "other"),
    change.place.length,
  ];
}

function isNotification({ place, cells }: StateDifference["change"]): boolean {
  return isMail(place) || NOTIFIES.test(place) || "body/event" in cells;
}

/** Whether the table's name suggests a by-product of the real work, such as a log or an outbox. */
function isCopyOfWork(place: string): boolean {
  return isNamedAsRecord(place) || mayBeLog(place) || /outbox/i.test(place);
}

/**
 * Whether the column is named like an id or an enum.
 * Serial numbers such as `invoice_number` are treated as amounts instead.
 */
function isId(column: string): boolean {
  return isNamedAsCode(column) && !/number$/i.test(column);
}
