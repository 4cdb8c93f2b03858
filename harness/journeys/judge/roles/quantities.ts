/**
 * Which numbers are quantities. The schema and the way in which a value moves decide. Only a small number, a known id,
 * or a status of HTTP stays unclear, as the 1 in `user_id` and in `seats` does.
 */
import { onceFor } from "../../../core/once-for.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference } from "../../../model/run/state-changes.ts";
import { QUANTITY_DIGITS_MAX, SMALL_NUMBER_MAX } from "../../../model/run/tolerances.ts";
import { writesOnce } from "../right-ends.ts";
import { isBookkeeping, isNamedAsCode, isNamedAsQuantity } from "./names.ts";

type Sense = "quantity" | "unclear" | "none";

const HTTP_STATUS = /^(20[0-4]|30[1-478]|40[0-49]|422|429|50[0-4])$/;

/** No name decides this. */
export function hasClearQuantity(group: RouteGroup, difference: StateDifference): boolean {
  return numbersIn(group, difference).some(({ sense }) => sense === "quantity");
}

/** An unclear number counts too, unless it is named as an id or a code. An older history has no schema to clear it. */
export function mayHaveQuantity(group: RouteGroup, difference: StateDifference): boolean {
  const isOlder = group.facts.evidence === undefined;
  const staysUnclear = (column: string): boolean => !isOlder && !isNamedAsCode(column);
  return numbersIn(group, difference).some(
    ({ sense, column, isRequested }) => sense === "quantity" || isRequested || staysUnclear(column),
  );
}

/** For what a repeat writes again. A number that only grows by one is a count of requests, unless its name says more. */
export function movesAmount(group: RouteGroup, difference: StateDifference): boolean {
  if (difference.side === "other") {
    const isOneMore = Number(difference.actual) - Number(difference.expected) === 1;
    return (
      hasClearQuantity(group, difference) &&
      (!isOneMore || isNamedAsQuantity(`${difference.change.place}_${difference.column}`))
    );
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

/** The field of a call that is named as an amount. A call rightly repeats a number that its request also stores. */
export function amountOfCall({ cells }: StateChange): string | undefined {
  const isAmount = (field: string) => isNamedAsQuantity(field) && isNumeric(cells[field]) && Number(cells[field]) !== 0;
  return Object.keys(cells).find(isAmount);
}

/** Its two values are numbers, and the schema does not call them ids. */
export function isOtherNumber({ facts }: RouteGroup, difference: StateDifference): boolean {
  if (difference.side !== "other" || !isNumeric(difference.actual) || !isNumeric(difference.expected)) return false;
  return facts.evidence?.numbers[`${difference.change.place}.${difference.column}`]?.type !== "id";
}

/** The schema or the request says that this column holds a quantity, whatever its value is. */
export function isKnownQuantity({ facts }: RouteGroup, site: string): boolean {
  const { type, fields = [] } = facts.evidence?.numbers[site] ?? {};
  return type === "decimal" || (type !== "id" && fields.some(isNamedAsQuantity));
}

/** What one cell is, by itself. */
function senseOfCell(group: RouteGroup, change: StateChange, column: string, value: string | null): Sense {
  const { evidence, varying } = group.facts;
  const site = `${change.place}.${column}`;
  const { type, isKnownId, fields = [] } = evidence?.numbers[site] ?? {};
  if (value === null || type === "id") return "none";
  if (!isNumeric(value) || Number(value) === 0) return "none";
  if (column.includes("/") && isCopy(group, value)) return "none";
  if (type === "decimal" || /[.-]/.test(value)) return "quantity";
  if (site in varying || value.length > QUANTITY_DIGITS_MAX) return "none";
  // A small number also equals some field of a long form by chance.
  const isAmountField = (field: string) =>
    Number(value) > SMALL_NUMBER_MAX ? !isNamedAsCode(field) : isNamedAsQuantity(field);
  if (fields.some(isAmountField) && value !== "1") return "quantity";
  if (type === "label") return "none";
  // An older history does not say which numbers are ids.
  const mayBeId = evidence === undefined ? isNamedAsCode(column) : isKnownId || fields.length > 0;
  return mayBeId || Number(value) <= SMALL_NUMBER_MAX || HTTP_STATUS.test(value) ? "unclear" : "quantity";
}

function numbersIn(group: RouteGroup, difference: StateDifference) {
  const { change, column = "" } = difference;
  // A period that is extended counts as a number that moves.
  const isMoved = isOtherNumber(group, difference) || change.times?.[column] !== undefined;
  if (isMoved && change.kind === "update") return [{ sense: "quantity", column, isRequested: false } as const];
  if (change.kind === "delete") return numbersOfTable(group, change.place);
  if (difference.side !== "other") return numbersOfRow(group, change);
  // Either side may have the number, and the other cells of a changed row are not at stake.
  const others = change.kind === "update" ? [] : numbersOfRow(group, change).filter((one) => one.column !== column);
  return [
    ...others,
    ...[difference.actual, difference.expected].flatMap((value) => numberOf(group, change, column, value)),
  ];
}

/** A row with a document has hundreds of cells, and each of its differences asks for them. */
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
  const { fields = [] } = group.facts.evidence?.numbers[`${change.place}.${column}`] ?? {};
  return sense === "none" ? [] : [{ sense, column, isRequested: fields.some(isNamedAsQuantity) }];
}

/** A deleted row has no cells in the history, so the new rows of its table stand for it. */
function numbersOfTable(group: RouteGroup, place: string) {
  return Object.keys(group.facts.evidence?.numbers ?? {})
    .filter((site) => site.startsWith(`${place}.`) && !site.includes("/", place.length) && isKnownQuantity(group, site))
    .map((column) => ({ sense: "quantity", column, isRequested: true }) as const);
}

/** A stored request or response repeats numbers that the request also writes to a column. */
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
