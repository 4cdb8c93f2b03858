/**
 * Decides which numbers are quantities, such as money or stock, from the schema and from how a value changes.
 * Small numbers, known ids, and HTTP statuses stay unclear: a 1 may be a `user_id` or a count of `seats`.
 */

import { onceFor } from "../../../core/once-for.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import {
  isNumeric,
  type StateChange,
  type StateDifference,
  siteOfDifference,
} from "../../../model/run/state-changes.ts";
import { EPOCH_SECONDS_MIN, QUANTITY_DIGITS_MAX, SMALL_NUMBER_MAX } from "../../../model/run/tolerances.ts";
import { isRecorded } from "../../../model/run/unrecorded.ts";
import { isNamedAsQuantity } from "../../../model/run/usual-names.ts";
import { writesOfRequest, writesOnce } from "../right-ends.ts";
import { isBookkeeping, isCountOfRequests, isNamedAsCode, isNamedAsRecord } from "./names.ts";

type Sense = "quantity" | "unclear" | "none";

const HTTP_STATUS = /^(20[0-4]|30[1-478]|40[0-49]|422|429|50[0-4])$/;

/** Whether the difference involves a number that is clearly a quantity, such as a decimal or an updated balance. */
export function hasClearQuantity(group: RouteGroup, difference: StateDifference): boolean {
  return numbersIn(group, difference).some(({ sense }) => sense === "quantity");
}

/**
 * Whether the difference may involve a quantity. Ambiguous numbers count too, unless they are named like ids or enums,
 * or the types of the columns were not recorded.
 */
export function mayHaveQuantity(group: RouteGroup, difference: StateDifference): boolean {
  const staysUnclear = (column: string): boolean => isRecorded(group.facts, "roles") && !isNamedAsCode(column);
  return numbersIn(group, difference).some(
    ({ sense, column, isRequested }) => sense === "quantity" || isRequested || staysUnclear(column),
  );
}

/**
 * Whether a repeated write books an amount.
 * An increment by one is taken for a request counter, unless another request moves the number by an amount, or its name
 * suggests a quantity.
 */
export function movesAmount(group: RouteGroup, difference: StateDifference): boolean {
  if (difference.side === "other") {
    const isOneMore = Number(difference.actual) - Number(difference.expected) === 1;
    const { change, column } = difference;
    const isSum = isShownAmount(group, change, column) || isNamedAsQuantity(`${change.place}_${column}`);
    return hasClearQuantity(group, difference) && (!isOneMore || isSum);
  }
  return (
    difference.side === "extra" &&
    difference.change.kind === "insert" &&
    numbersIn(group, difference).some(
      ({ sense, column }) => sense === "quantity" || !(isNamedAsCode(column) || isBookkeeping(column)),
    )
  );
}

/** The columns of a change that may hold a quantity, the clear ones first. */
export function quantitiesIn(group: RouteGroup, change: StateChange): readonly string[] {
  const numbers = numbersOfRow(group, change);
  return (["quantity", "unclear"] as const).flatMap((sense) =>
    numbers.flatMap((one) => (one.sense === sense ? one.column : [])),
  );
}

/** Whether the recorded rows show that this column, or this field of a call, holds an amount. */
export function isShownAmount({ facts }: RouteGroup, { place }: StateChange, column: string): boolean {
  return facts.evidence.numbers[`${place}.${column}`]?.isAmount === true;
}

/** Finds the field of an outgoing call that is named like an amount, or has one that the request books. */
export function amountOfCall(group: RouteGroup, call: StateChange): string | undefined {
  const numbers = Object.keys(call.cells).filter((one) => isNumeric(call.cells[one]) && Number(call.cells[one]) !== 0);
  return numbers.find(isNamedAsQuantity) ?? numbers.find((field) => isShownAmount(group, call, field));
}

/** Also finds an amount under another name: a number that is too large for a code, and is no id or time. */
export function likelyAmountOfCall(group: RouteGroup, call: StateChange): string | undefined {
  const isAmount = ([field, value]: readonly [string, string | null]): boolean => {
    const { isKnownId } = group.facts.evidence.numbers[`${call.place}.${field}`] ?? {};
    const isInRange = Number(value) > SMALL_NUMBER_MAX && Number(value) < EPOCH_SECONDS_MIN;
    return isNumeric(value) && isInRange && !isKnownId && !isNamedAsCode(field.replaceAll("/", "_"));
  };
  return amountOfCall(group, call) ?? Object.entries(call.cells).find(isAmount)?.[0];
}

/**
 * Whether a number that grows by one may be a quantity, such as the stamps on a card. A counter of rows or requests
 * has a name that says so, and stands beside the real work.
 */
export function mayCountUnits(group: RouteGroup, difference: StateDifference): boolean {
  const { change, column = "" } = difference;
  if (change.kind !== "update" || change.expires || !isOtherNumber(group, difference)) return false;
  if (group.facts.route.startsWith("GET ")) return false;
  const names = [column, change.place];
  const isCounter =
    isCountOfRequests(difference) ||
    isNamedAsRecord(change.place) ||
    names.some((one) => isBookkeeping(one) || isNamedAsCode(one));
  return !isCounter || writesOfRequest(group).length === 1;
}

/** The value in the amount field of a call. */
export function amountSentBy(group: RouteGroup, call: StateChange): string | null | undefined {
  return call.cells[amountOfCall(group, call) ?? ""];
}

/** Whether the actual and expected values are both numbers, in a column that the schema does not mark as an id. */
export function isOtherNumber({ facts }: RouteGroup, difference: StateDifference): boolean {
  if (difference.side !== "other" || !isNumeric(difference.actual) || !isNumeric(difference.expected)) return false;
  return facts.evidence.numbers[`${difference.change.place}.${difference.column}`]?.type !== "id";
}

/**
 * Whether the column holds a quantity regardless of its value: it is a decimal, a request books it,
 * or it is filled from a request field such as `amount`.
 */
export function isKnownQuantity({ facts }: RouteGroup, site: string): boolean {
  const { type, isAmount = false, fields = [] } = facts.evidence.numbers[site] ?? {};
  return isAmount || type === "decimal" || (type !== "id" && fields.some(isNamedAsQuantity));
}

/** Classifies one column value as a quantity, as no quantity, or as unclear. */
function senseOfCell(group: RouteGroup, change: StateChange, column: string, value: string | null): Sense {
  const { evidence, varying } = group.facts;
  const site = `${change.place}.${column}`;
  const { type, isKnownId, isAmount, fields = [] } = evidence.numbers[site] ?? {};
  if (value === null || type === "id") return "none";
  if (!isNumeric(value) || Number(value) === 0) return "none";
  if (column.includes("/") && isCopy(group, value)) return "none";
  if (type === "decimal" || /[.-]/.test(value)) return "quantity";
  if (site in varying || value.length > QUANTITY_DIGITS_MAX) return "none";
  // A small number may equal a request field by chance, so it must also be booked, or named like a quantity.
  const isAmountField = (field: string) =>
    Number(value) > SMALL_NUMBER_MAX ? !isNamedAsCode(field) : isNamedAsQuantity(field);
  if (((isAmount && fields.length > 0) || fields.some(isAmountField)) && value !== "1") return "quantity";
  if (type === "label") return "none";
  // Without evidence on which numbers are ids, fall back on the column's name.
  const mayBeId = isRecorded(group.facts, "roles") ? isKnownId || fields.length > 0 : isNamedAsCode(column);
  return mayBeId || Number(value) <= SMALL_NUMBER_MAX || HTTP_STATUS.test(value) ? "unclear" : "quantity";
}

function numbersIn(group: RouteGroup, difference: StateDifference) {
  const { change, column = "" } = difference;
  // A timestamp that is moved, as when a subscription is extended, counts as a quantity too.
  const isMoved = isOtherNumber(group, difference) || change.times?.[column] !== undefined;
  if (isMoved && change.kind === "update") return [{ sense: "quantity", column, isRequested: false } as const];
  if (change.kind === "delete") return numbersOfTable(group, change.place);
  if (difference.side !== "other") return numbersOfRow(group, change);
  // Check both the actual and the expected value. The row's other columns matter only if the row is new.
  const others = change.kind === "update" ? [] : numbersOfRow(group, change).filter((one) => one.column !== column);
  return [
    ...others,
    ...[difference.actual, difference.expected].flatMap((value) => numberOf(group, change, column, value)),
  ];
}

/** Caches the numbers in each row, because a row with a JSON column can have hundreds of fields and as many differences. */
const numbersOfRows = onceFor((group: RouteGroup) =>
  onceFor((change: StateChange) =>
    Object.entries(change.cells).flatMap(([column, value]) => numberOf(group, change, column, value)),
  ),
);

function numbersOfRow(group: RouteGroup, change: StateChange) {
  return numbersOfRows(group)(change);
}

function numberOf(group: RouteGroup, change: StateChange, column: string, value: string | null) {
  const sense = senseOfCell(group, change, column, value);
  const { fields = [] } = group.facts.evidence.numbers[`${change.place}.${column}`] ?? {};
  return sense === "none" ? [] : [{ sense, column, isRequested: fields.some(isNamedAsQuantity) }];
}

/** Lists a table's known quantity columns. They stand in for a deleted row, whose values the history does not store. */
function numbersOfTable(group: RouteGroup, place: string) {
  return Object.keys(group.facts.evidence.numbers)
    .filter((site) => site.startsWith(`${place}.`) && !site.includes("/", place.length) && isKnownQuantity(group, site))
    .map((column) => ({ sense: "quantity", column, isRequested: true }) as const);
}

/** Whether a number inside JSON only repeats one that the request writes to a plain column, as a stored response does. */
function isCopy(group: RouteGroup, value: string): boolean {
  return sizesIn(writesOnce(group)).has(Math.abs(Number(value)));
}

const sizesIn = onceFor((changes: readonly StateChange[]): ReadonlySet<number> => {
  const sizes = changes.flatMap(({ cells, was = {} }) =>
    Object.entries(cells).flatMap(([column, value]) =>
      column.includes("/") || !isNumeric(value)
        ? []
        : [Number(value), Number(value) - Number(was[column]), Number(was[column])],
    ),
  );
  return new Set(sizes.map(Math.abs));
});

/** Whether a balance or an amount differs. Another number in a new row, such as a risk score, may have a default. */
export function isOtherQuantity(group: RouteGroup, difference: StateDifference & { side: "other" }): boolean {
  const { change, column, actual, expected, laterBy } = difference;
  if (!isNumeric(actual) && !isNumeric(expected)) return laterBy !== undefined;
  return change.kind !== "insert" || isNamedAsQuantity(column) || isKnownQuantity(group, siteOfDifference(difference));
}
