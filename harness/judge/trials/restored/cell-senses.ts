/** What the cells of a change seem to be, by their values and their usual names. */
import { isNumeric, type StateChange, type StateDifference, type Varying } from "../../../model/run/state-changes.ts";
import { snakeCased } from "../../../model/target/secret-names.ts";
import { senseOfColumn } from "../../footprints/usual-names.ts";

const OF_ATTEMPTS =
  /(^|_)(attempt|tries|retry|retries|error|failure|version|revision|lock|lease|(claim|claimed|locked|leased)_(at|by|until|token|id)|fence|epoch|generation|worker|updated|modified|seen|duration|heartbeat|deliveries|delivery_count|duplicate|replay|last_(login|used|active|activity|access|accessed|sign_in)|run_at|run_after)s?($|_)/;
const OF_ORDER = /(^|_)(position|sort|order|ordering|lft|rght)$/;
const NO_AMOUNT = /(^|_)(id|by|status|state|code|type|kind|flag|level|year|index|number|active|enabled)s?$|^(is|has)_/;
const STATE = /status|state|outcome|result/;
const FAILED = /^\w*(fail|declin|cancel|error|refus|reject|duplicate|ignor|skip|abandon|void|stale|expire)\w*$/i;

/** It counts or describes tries, or sorts rows. `locked_balance` does not. */
export function isBookkeeping(column: string): boolean {
  const name = snakeCased(column);
  return !isQuantity(name) && (OF_ATTEMPTS.test(name) || OF_ORDER.test(name));
}

export function isState(column: string): boolean {
  return STATE.test(snakeCased(column));
}

/** The columns of a change with a number that is no id and no code. */
export function amountsIn({ place, cells }: StateChange, varying: Varying): readonly string[] {
  return Object.entries(cells).flatMap(([column, value]) =>
    isAmount(column, value) && Number(value) !== 0 && !(`${place}.${column}` in varying) ? column : [],
  );
}

export function isOtherAmount(difference: StateDifference): boolean {
  return difference.side === "other" && isAmount(difference.column, difference.found) && isNumeric(difference.due);
}

/** It differs by one, and is named as a count or a serial number. */
export function isCountOfRequests(difference: StateDifference): boolean {
  const isByOne = difference.side === "other" && Math.abs(Number(difference.found) - Number(difference.due)) === 1;
  return isByOne && /^num_|(^|_)(count|counter|views|seq|sequence|number)$/.test(snakeCased(difference.column ?? ""));
}

/** It grows by one, as a count or a serial number does, and has no name of a quantity. */
export function isTally(difference: StateDifference): boolean {
  const isOneMore = difference.side === "other" && Number(difference.found) - Number(difference.due) === 1;
  return isOneMore && !isQuantity(`${difference.change.place}_${difference.column}`);
}

/** The row says itself that it had no effect, as a payment with the status `failed` does. */
export function recordsFailure({ cells }: StateChange): boolean {
  return Object.entries(cells).some(([column, value]) => isState(column) && FAILED.test(value ?? ""));
}

function isQuantity(name: string): boolean {
  return snakeCased(name)
    .split(/[\W_]/)
    .some((word) => senseOfColumn(word) === "quantity");
}

function isAmount(column: string, value: string | null): boolean {
  return isNumeric(value) && !NO_AMOUNT.test(snakeCased(column)) && !isBookkeeping(column);
}
