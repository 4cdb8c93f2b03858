/**
 * Finds stored values at which only one of two customers can succeed, such as a stock of 1. Each customer sends several
 * requests, and the first request checks the limit. Races between single requests use the same search.
 */

import type { StoredEdit } from "../../../../model/run/rivals.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { Headroom } from "../limits/edge.ts";
import type { Offsets } from "../limits/limit-probe.ts";
import { stepIn } from "../limits/moves.ts";
import { limitsOf } from "../limits/route-limits.ts";
import { editOf } from "../limits/stored-edits.ts";
import { editedState, hasOtherLimits, type Stored, storedIn, writeEdit } from "../limits/stored-probe.ts";
import { bookedIn, bookedInTurn, noteUnread, ownColumnsOf, type ReadyFlows } from "./flow-orders.ts";
import { memberOf, type RunningFlow } from "./running-flow.ts";
import { inTurn, withOrders } from "./two-flows.ts";

export async function limitsOfFlows(two: ReadyFlows): Promise<readonly StoredEdit[]> {
  const { route, flow } = two;
  const stored = storedOfFlows(two);
  const written = two.orders.first[0].booking?.rows ?? [];
  // Keep only the numbers that the customer's last request changes. If the first request both checks and changes a
  // number, the races of that single request already test the limit.
  const moves = stored.checked.filter(({ kind, row: { place }, column }) => {
    const own = written.filter((row) => row.place === place && flow.places.includes(place));
    return own.some((row) => kind !== "cell" || stepIn(row, column) !== 0);
  });
  if (moves.length === 0 && !hasOtherLimits(stored)) return [];
  const ownColumns = ownColumnsOf(two);
  const limits = await limitsOf(route, {
    name: { id: `the flow ${two.initialState}` },
    stored,
    moves,
    amounts: [],
    mayHideCounter: false,
    headroom: ({ stored: offsets = {} }) => headroomAt({ ...two, ownColumns }, stored, offsets),
  });
  return limits.map(({ stored: offsets = {} }) => ({
    positions: offsets,
    words: editOf(stored.numbers, offsets).words,
  }));
}

export async function atLimit(two: ReadyFlows, edit: StoredEdit): Promise<ReadyFlows | string> {
  const initialState = `${two.initialState}, ${edit.words}`;
  two.route.checkpoints.set(initialState, await editedState(two.route, storedOfFlows(two), edit.positions));
  return withOrders({ ...two, initialState, edit, ownColumns: ownColumnsOf(two) });
}

async function headroomAt(two: ReadyFlows, { numbers }: Stored, offsets: Offsets): Promise<Headroom> {
  const order = await inTurn(two, "first", () => writeEdit(two.route.target, numbers, offsets));
  if (order[0].exchanges.length === 0 || order.some(({ isUndecided }) => isUndecided)) return "unknown";
  noteUnread(two, order);
  return (["none", "one", "both"] as const)[bookedIn(two, order)] ?? "unknown";
}

function storedOfFlows(two: ReadyFlows): Stored {
  const { route, flow, orders, initialState } = two;
  const playOf = (...flows: readonly RunningFlow[]) => {
    const all = flows.flatMap(({ exchanges }) => exchanges);
    const [{ before, steps }, { settled }] = [all[0], all.at(-1)] as [JourneyRequest, JourneyRequest];
    return { base: before, rows: changedRows(before, settled), points: steps };
  };
  const plays = { ours: playOf(orders.first[0]), theirs: playOf(orders.second[0]), both: playOf(...orders.first) };
  const members = [memberOf(flow.early, "first"), memberOf(flow.early, "second")] as const;
  return storedIn(
    route,
    { members, from: { story: initialState } },
    { ...plays, hasHeadroom: bookedInTurn(two) === 2 },
  );
}
