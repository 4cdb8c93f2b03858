/** Compares interleaved flows of two customers with the same flows run one after the other. */

import type { FlowEnd, SecondCustomer } from "../../../../model/run/flows.ts";
import type { StoredEdit } from "../../../../model/run/rivals.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { booksAsAlone, doubledColumns, type Leeway } from "./bookings.ts";
import type { FlowClient } from "./flow-client.ts";
import type { Flow } from "./flows.ts";
import type { RunningFlow, Side } from "./running-flow.ts";

export interface TwoFlows {
  readonly route: JourneyRoute;
  readonly flow: Flow;
  readonly second: SecondCustomer;
  readonly clients: Readonly<Record<Side, FlowClient>>;
  /** The name of the checkpoint from which both flows start. */
  readonly story: string;
  readonly edit?: StoredEdit;
  /** The reasons why these flows cannot earn a tick, at any of their limits. */
  readonly doubts: Set<string>;
}

/** Two flows that ran one after the other. The first one shows what a flow does alone. */
export type Order = readonly [RunningFlow, RunningFlow];

export interface ReadyFlows extends TwoFlows {
  /** The two sequential orders, keyed by the flow that goes first. */
  readonly orders: Readonly<Record<Side, Order>>;
}

/**
 * Compares two interleaved flows with their sequential orders. In `interleaved`, the flow that ends first comes first.
 */
export function comparedWithTurns(two: ReadyFlows, interleaved: Order): FlowEnd {
  const doubt = doubtAbout(two, interleaved);
  return {
    early: two.flow.early.route,
    booked: { interleaved: bookersIn(two, interleaved).length, inTurn: bookedInTurn(two) },
    doubled: doubledIn(two, interleaved, false),
    ...(doubt && { doubt }),
  };
}

/**
 * Counts how many of two sequential flows have booked. It accepts another price, because prices may change in between.
 */
export function bookedIn(two: ReadyFlows, order: Order): number {
  return Math.max(bookersIn(two, order).length, bookersIn(two, order, { hasOtherPrice: true }).length);
}

export function bookedInTurn(two: ReadyFlows): number {
  return Math.max(...Object.values(two.orders).map((order) => bookedIn(two, order)));
}

/** Records a doubt if our client ignored a response that a real client might have acted on, such as "sold out". */
export function noteUnread(two: ReadyFlows, order: Order): void {
  const bookers = possibleBookersIn(two, order);
  for (const doubt of [...bookers.map(({ unread }) => unread), cachedChoice(bookers)]) if (doubt) two.doubts.add(doubt);
}

/** A cached list cannot show the first booking. So a second booking of its entry does not prove that there is room. */
function cachedChoice([first, second]: readonly RunningFlow[]): string | undefined {
  if (!first?.booking || !second?.booking) return undefined;
  const [theirs, { choices, rows }] = [first.booking.choices, second.booking];
  const shared = choices.filter(({ chosen, offered }, at) => offered.includes(chosen) && theirs[at]?.chosen === chosen);
  const booked = rows.filter(
    ({ before, after = {} }) => !before && shared.some(({ chosen }) => Object.values(cellsOf(after)).includes(chosen)),
  );
  const read = second.skipped.find(({ place }) => booked.some((row) => row.place === place));
  return read && `two flows book the same entry of ${read.route}, which may come from a cache`;
}

function bookersIn({ route, orders }: ReadyFlows, order: Order, leeway: Omit<Leeway, "varies"> = {}) {
  const { varying } = route.run.plays;
  const varies = (place: string, column: string): boolean => `${place}.${column}` in varying;
  return order.filter(({ booking, side }, at) => {
    const { booking: alone } = orders[side][0];
    return booking && alone && booksAsAlone(booking, alone, order[at - 1]?.booking, { varies, ...leeway });
  });
}

function possibleBookersIn(two: ReadyFlows, order: Order): readonly RunningFlow[] {
  const leeways = [{}, { ignoresNames: true, hasOtherPrice: true }];
  return [...new Set(leeways.flatMap((leeway) => bookersIn(two, order, leeway)))];
}

function doubtAbout(two: ReadyFlows, interleaved: Order): string | undefined {
  const { length } = possibleBookersIn(two, interleaved);
  if (Object.values(two.orders).every((order) => possibleBookersIn(two, order).length < length))
    return "two interleaved flows may both have booked, although there is room for only one";
  const doubled = doubledIn(two, interleaved, true).join(" and ");
  return doubled ? `two interleaved flows store the same ${doubled}, which differs in turn` : undefined;
}

function doubledIn({ orders }: ReadyFlows, interleaved: Order, ignoresNames: boolean): readonly string[] {
  const [one, other, oneInTurn, otherInTurn] = [...interleaved, ...orders.second].map(({ booking }) => booking);
  if (!one || !other || !oneInTurn || !otherInTurn) return [];
  return doubledColumns([one, other], [oneInTurn, otherInTurn], { ignoresNames });
}
