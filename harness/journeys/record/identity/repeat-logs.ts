/**
 * Tells a log of deliveries from work that a repeat does again.
 *
 * A batch of three events raises a total, and logs `accepted: 3`. Its repeat leaves the total, and logs `accepted: 0`.
 * An order is different: its repeat skips the new customer, and stores the amount again.
 */
import { isDeepStrictEqual } from "node:util";
import type { RepeatLogs } from "../../../model/run/role-evidence.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import { SMALL_NUMBER_MAX } from "../../../model/run/tolerances.ts";
import { isRecordTable, senseOfColumn, senseOfTable } from "../../../model/run/usual-names.ts";
import { tablesIn } from "../../play/state/checkpoint.ts";
import { isSpreadId } from "../../play/state/spread-ids.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { clientIdsOf } from "./client-ids.ts";
import type { Probe } from "./probe.ts";
import { quantitiesOf } from "./request-parts.ts";

/** Returns undefined if the repeat may do a part of the work again. The run then asks about that repeat. */
export async function repeatLogsOf(probe: Probe, request: JourneyRequest): Promise<RepeatLogs | undefined> {
  const { isSuccess, changes, end } = probe.repeat;
  const again = changes.filter((one) => rowsAt(request.changes, one).length > 0 && mayBeWork(one));
  if (!isSuccess || again.length === 0) return {};
  const hasAmount = amountTestOf(request);
  const isPlainRow = (one: StateChange): boolean => one.kind === "insert" && !hasAmount(one);
  const skipsBooking = request.changes.some(
    (one) => rowsAt(changes, one).length === 0 && mayBeWork(one) && !isPlainRow(one),
  );
  if (!skipsBooking || !again.every(isPlainRow)) return undefined;
  const third = await probe.send(request.request, end);
  const isLikeRepeat = (other: readonly StateChange[], one: StateChange): boolean =>
    isDeepStrictEqual(rowsAt(other, one), rowsAt(changes, one));
  // A first row may link to a new object, whose id is masked only there.
  const isMarked = (one: StateChange): boolean =>
    isLikeRepeat(third.changes, one) &&
    rowsAt(request.changes, one).every((first) =>
      Object.entries(first).some(([column, cell]) => cell !== one.cells[column] && !/[<[]/.test(cell ?? "")),
    );
  return Object.fromEntries(again.map((one) => [one.place, isMarked(one) ? "marked" : "equal"]));
}

function rowsAt(changes: readonly StateChange[], { place }: StateChange) {
  return changes.flatMap((one) => (one.place === place ? [one.cells] : []));
}

/** A log may count the items of a request, and keep a copy of it as JSON. */
function amountTestOf(request: JourneyRequest): (change: StateChange) => boolean {
  const [tables, sent] = [tablesIn(request.settled), quantitiesOf(request)];
  const countMax = Math.max(SMALL_NUMBER_MAX, clientIdsOf(request).length);
  return ({ place, cells }) =>
    Object.entries(cells).some(([column, cell]) => {
      if (!isNumeric(cell) || column.includes("/") || tables.get(place)?.types?.[column] === "id") return false;
      if (isSpreadId(request.settled, cell)) return false;
      return /[.-]/.test(String(cell)) || Number(cell) > countMax || sent.includes(Number(cell));
    });
}

function mayBeWork({ kind, place, expires, was = {} }: StateChange): boolean {
  if (kind === "call") return true;
  if (kind === "update")
    return (
      !expires && Object.keys(was).some((column) => isNumeric(was[column]) && senseOfColumn(column) !== "bookkeeping")
    );
  return !expires && !isRecordTable(place) && senseOfTable(place) !== "maybe-log";
}
