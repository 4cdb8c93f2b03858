/**
 * What the English name of a table or column suggests. A name ranks findings, and makes a question of a failure. Without
 * a snapshot that lists the logs, it also makes a log of a table in which no promise and no quantity is at stake.
 */

import { isNumeric, type StateChange, type StateDifference, type Varying } from "../../../model/run/state-changes.ts";
import { isRecordTable, senseOfColumn, senseOfTable } from "../../../model/run/usual-names.ts";
import { snakeCased } from "../../../model/target/secret-names.ts";

const OF_ATTEMPTS =
  /(^|_)(attempt|tries|retry|retries|error|failure|version|revision|lock|lease|(claim|claimed|locked|leased)_(at|by|until|token|id)|fence|epoch|generation|worker|updated|modified|seen|duration|heartbeat|deliveries|delivery_count|duplicate|replay|last_(login|used|active|activity|access|accessed|sign_in)|run_at|run_after)s?($|_)/;
const OF_ORDER = /(^|_)(position|sort|order|ordering|lft|rght)$/;
const OF_CODE = /(^|_)(id|by|status|state|code|type|kind|flag|level|year|index|number|active|enabled)s?$|^(is|has)_/;
const STATE = /status|state|outcome|result/;

/** It counts or describes tries, or sorts rows. `locked_balance` does not. */
export function isBookkeeping(column: string): boolean {
  const name = snakeCased(column);
  return !isNamedAsQuantity(name) && (OF_ATTEMPTS.test(name) || OF_ORDER.test(name));
}

export function isState(column: string): boolean {
  return STATE.test(snakeCased(column));
}

/** Such as `user_id`, `level`, or `is_paid`. */
export function isNamedAsCode(column: string): boolean {
  return OF_CODE.test(snakeCased(column));
}

export function isNamedAsQuantity(name: string): boolean {
  return snakeCased(name)
    .split(/[\W_]/)
    .some((word) => senseOfColumn(word) === "quantity");
}

export function isNamedAsAmount(column: string): boolean {
  return !isNamedAsCode(column) && !isBookkeeping(column);
}

/** A log, a session, or a record of keys. The route of a dependency never is one. */
export function isNamedAsRecord(place: string): boolean {
  return !/^[A-Z]+ /.test(place) && isRecordTable(place);
}

/** Such as `events`, which is a log in some services and the effect in others. */
export function mayBeLog(place: string): boolean {
  return senseOfTable(place) === "maybe-log" || /timelines?$/i.test(place);
}

/** The columns of a change with a number that is not named as an id, a code, or a count of tries. */
export function namedAmountsIn({ place, cells }: StateChange, varying: Varying): readonly string[] {
  const isAmount = (column: string): boolean => isNamedAsAmount(column) && !(`${place}.${column}` in varying);
  return Object.entries(cells).flatMap(([column, value]) =>
    isNumeric(value) && Number(value) !== 0 && isAmount(column) ? column : [],
  );
}

export function isOtherAmount(difference: StateDifference): boolean {
  const { side, column } = difference;
  return side === "other" && isNamedAsAmount(column) && isNumeric(difference.actual) && isNumeric(difference.expected);
}

/** It differs by one, and is named as a count or a serial number. */
export function isCountOfRequests(difference: StateDifference): boolean {
  const isByOne =
    difference.side === "other" && Math.abs(Number(difference.actual) - Number(difference.expected)) === 1;
  return isByOne && /^num_|(^|_)(count|counter|views|seq|sequence|number)$/.test(snakeCased(difference.column ?? ""));
}
