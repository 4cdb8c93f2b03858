/**
 * Two customers each send a sequence of requests (a flow), such as listing the free seats and booking one. This file
 * compares the result of interleaving the two flows with the results of running one flow after the other.
 */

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
  /** The name of the checkpoint from which both customers start. */
  readonly initialState: string;
  readonly edit?: StoredEdit;
  /**
   * Warnings about possible defects whose evidence is too weak to fail the route. With any such warning, the scorecard
   * shows the race as untested instead of passed. Trials with changed data, such as a stock of 1, add to the same set.
   */
  readonly doubts: Set<string>;
}

/**
 * The requests and results of two customers. If one was served after the other, the first entry shows what a customer
 * gets without a competitor.
 */
export type Order = readonly [RunningFlow, RunningFlow];

export interface ReadyFlows extends TwoFlows {
  /** The results of serving one customer after the other. The key says which of the two customers went first. */
  readonly orders: Readonly<Record<Side, Order>>;
}

/**
 * Compares the result of interleaving two customers' requests with the results of serving one customer after the other.
 * In `interleaved`, the customer who finished first is at index 0.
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
 * Counts how many of two customers got their full effect, such as a seat, when one was served after the other. A
 * purchase at a different price still counts, because the price may change between the two purchases.
 */
export function bookedIn(two: ReadyFlows, order: Order): number {
  return Math.max(bookersIn(two, order).length, bookersIn(two, order, { hasOtherPrice: true }).length);
}

export function bookedInTurn(two: ReadyFlows): number {
  return Math.max(...Object.values(two.orders).map((order) => bookedIn(two, order)));
}

/**
 * Adds a warning to `two.doubts` if a customer succeeded where a real client might have stopped, for example after a
 * response that may mean "sold out". The scorecard then shows the race as untested instead of passed.
 */
export function noteUnread(two: ReadyFlows, order: Order): void {
  const bookers = possibleBookersIn(two, order);
  for (const doubt of [...bookers.map(({ unread }) => unread), cachedChoice(bookers)]) if (doubt) two.doubts.add(doubt);
}

/**
 * Returns a warning if two customers, one after the other, booked the same entry of a list that may come from a cache.
 * A cached list still shows the entry as free after the first booking. So the second booking does not prove that the
 * entry is meant for two customers.
 */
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
  const varies = (place: string, column: string): boolean => `${place}.${column}` in route.comparison.varying;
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
