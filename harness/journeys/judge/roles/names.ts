/**
 * Guesses the purpose of a table or column from its English name. A name can rank findings, or turn a failure into a
 * question. It can mark a table as a log only if no snapshot lists the logs, the request need not be idempotent, and no
 * quantity is involved.
 */

import { snakeCased } from "../../../core/snake-cased.ts";
import { isNumeric, type StateChange, type StateDifference, type Varying } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity, isRecordTable, senseOfTable } from "../../../model/run/usual-names.ts";

const RETRY_METADATA =
  /(^|_)(attempt|tries|retry|retries|error|failure|version|revision|lock|lease|(claim|claimed|locked|leased)_(at|by|until|token|id)|fence|epoch|generation|worker|updated|modified|seen|duration|heartbeat|deliveries|delivery_count|duplicate|replay|last_(login|used|active|activity|access|accessed|sign_in)|run_at|run_after)s?($|_)/;
const SORT_ORDER = /(^|_)(position|sort|order|ordering|lft|rght)$/;
const ID_OR_ENUM = /(^|_)(id|by|status|state|code|type|kind|flag|level|year|index|number|active|enabled)s?$|^(is|has)_/;

/** Whether the column's name suggests retry metadata or a sort order. A quantity such as `locked_balance` never does. */
export function isBookkeeping(column: string): boolean {
  const name = snakeCased(column);
  return !isNamedAsQuantity(name) && (RETRY_METADATA.test(name) || SORT_ORDER.test(name));
}

/** Whether the column's name suggests an id, an enum, or a flag, such as `user_id`, `level`, or `is_paid`. */
export function isNamedAsCode(column: string): boolean {
  return ID_OR_ENUM.test(snakeCased(column));
}

export function isNamedAsAmount(column: string): boolean {
  return !isNamedAsCode(column) && !isBookkeeping(column);
}

/**
 * Whether the table's name suggests logs, sessions, or idempotency keys.
 * An outgoing call such as `POST /logs` never counts.
 */
export function isNamedAsRecord(place: string): boolean {
  return !/^[A-Z]+ /.test(place) && isRecordTable(place);
}

/** Whether the table has an ambiguous name such as `events`, which is a log in some services and business data in others. */
export function mayBeLog(place: string): boolean {
  return senseOfTable(place) === "maybe-log" || /timelines?$/i.test(place);
}

/** Lists the columns of a change that hold a nonzero number, and are not named like an id, an enum, or a retry counter. */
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

/** Whether the value is off by one, in a column that is named like a counter or a serial number. */
export function isCountOfRequests(difference: StateDifference): boolean {
  const isByOne =
    difference.side === "other" && Math.abs(Number(difference.actual) - Number(difference.expected)) === 1;
  return isByOne && /^num_|(^|_)(count|counter|views|seq|sequence|number)$/.test(snakeCased(difference.column ?? ""));
}
