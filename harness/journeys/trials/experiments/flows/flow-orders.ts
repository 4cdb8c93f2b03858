/** Compares the orders in which the flows of two customers have run. */

import type { FlowEnd, SecondCustomer } from "../../../../model/run/flows.ts";
import type { StoredEdit } from "../../../../model/run/rivals.ts";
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
  /** The name of their checkpoint. */
  readonly story: string;
  readonly edit?: StoredEdit;
  /** Why these flows can get no tick, at any of their limits. */
  readonly doubts: Set<string>;
}

/** Both flows in turn. The one that goes first shows what it does alone. */
export type Order = readonly [RunningFlow, RunningFlow];

export interface ReadyFlows extends TwoFlows {
  /** By the side that goes first. */
  readonly orders: Readonly<Record<Side, Order>>;
}

/** `interleaved` has the flow that ends first in front. */
export function comparedWithTurns(two: ReadyFlows, interleaved: Order): FlowEnd {
  const doubt = doubtAbout(two, interleaved);
  return {
    early: two.flow.early.route,
    booked: { interleaved: bookersIn(two, interleaved).length, inTurn: bookedInTurn(two) },
    doubled: doubledIn(two, interleaved, false),
    ...(doubt && { doubt }),
  };
}

/** How many of two flows in turn have booked. A price may rise in between, and a service may keep to the price that it has quoted. */
export function bookedIn(two: ReadyFlows, order: Order): number {
  return Math.max(bookersIn(two, order).length, bookersIn(two, order, { hasOtherPrice: true }).length);
}

export function bookedInTurn(two: ReadyFlows): number {
  return Math.max(...Object.values(two.orders).map((order) => bookedIn(two, order)));
}

/** A real client may have given up where ours has booked, or have sent another value. Flows in turn then prove nothing. */
export function noteUnread(two: ReadyFlows, order: Order): void {
  for (const { unread } of possibleBookersIn(two, order)) if (unread) two.doubts.add(unread);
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
    return "two interleaved flows may both have booked, where only one can in turn";
  const doubled = doubledIn(two, interleaved, true).join(" and ");
  return doubled ? `two interleaved flows store the same ${doubled}, which differs in turn` : undefined;
}

function doubledIn({ orders }: ReadyFlows, interleaved: Order, ignoresNames: boolean): readonly string[] {
  const [one, other, oneInTurn, otherInTurn] = [...interleaved, ...orders.second].map(({ booking }) => booking);
  if (!one || !other || !oneInTurn || !otherInTurn) return [];
  return doubledColumns([one, other], [oneInTurn, otherInTurn], { ignoresNames });
}
