/**
 * Two customers each send a sequence of requests (a flow), such as listing the free seats and booking one. This file
 * compares the result of interleaving the two flows with the results of running one flow after the other.
 */

import { breachOfFlows, type FlowEnd, type SecondCustomer } from "../../../../model/run/flows.ts";
import type { StoredEdit } from "../../../../model/run/rivals.ts";
import { isState } from "../../../../model/run/usual-names.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { isStrict } from "../bounds/answers.ts";
import { booksAsAlone, differingColumns, doubledColumns, type Leeway } from "./bookings.ts";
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
  /** The columns, such as a serial number, in which two served customers already differed before the `edit`. */
  readonly ownColumns?: readonly string[];
  /**
   * Warnings that a customer may not have acted as a real client does. With any such warning, the scorecard shows the
   * race as untested instead of passed. Trials with changed data, such as a stock of 1, add to the same set.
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
  const early = two.flow.early.route;
  const doubled = doubledIn(two, interleaved);
  const sitesOf = (some: typeof doubled) => [...new Set(some.map(({ site }) => site))];
  const inTurn = (accepts: "numbers" | "all"): number =>
    Math.max(...Object.values(two.orders).map((order) => bookersIn(two, order, { accepts }).length));
  // Set if the second customer gave up only because a field looked like "sold out". Going on might have succeeded.
  const [sign] = Object.values(two.orders).flatMap(([, next]) => (next.stop?.isGuess ? next.stop.problem : []));
  const sure = {
    early,
    booked: { interleaved: bookersIn(two, interleaved).length, inTurn: inTurn("numbers") },
    doubled: sitesOf(doubled.filter(({ isHandedOut }) => isHandedOut)),
  };
  const possible = {
    early,
    booked: { interleaved: bookersIn(two, interleaved, { accepts: "all" }).length, inTurn: inTurn("all") },
    doubled: sitesOf(doubled),
  };
  const worst = breachOfFlows(sure) || !breachOfFlows(possible) ? sure : possible;
  if (isStrict(two.route, "staleRead")) return worst;
  const end = sign ? { ...sure, booked: { ...sure.booked, inTurn: 2 } } : sure;
  const doubt = breachOfFlows(worst);
  return doubt && !breachOfFlows(end) ? { ...end, doubt: sign ? `${doubt}: in turn, ${sign}` : doubt } : end;
}

/**
 * Counts how many of two customers seem to get their effect, such as a seat, when one is served after the other. The
 * count only tells the search for limits where to race. It decides no verdict, so it may guess from column names.
 */
export function bookedIn(two: ReadyFlows, order: Order): number {
  // After an edit, a value that newly differs shows that the limit was reached, such as a place on a waiting list.
  return bookersIn(two, order, { accepts: two.ownColumns ? "numbers" : "all", isFixed: isState }).length;
}

export function bookedInTurn(two: ReadyFlows): number {
  return Math.max(...Object.values(two.orders).map((order) => bookedIn(two, order)));
}

/** Lists the columns whose values differ between two customers who are both served, such as a serial number. */
export function ownColumnsOf(two: ReadyFlows): readonly string[] {
  return Object.values(two.orders).flatMap((order) => {
    const [{ booking, side }, areBothServed] = [order[1], bookedIn(two, order) === 2];
    const { booking: alone } = two.orders[side][0];
    return areBothServed && booking && alone ? differingColumns(booking, alone) : [];
  });
}

/**
 * Adds a warning to `two.doubts` if a customer succeeded where a real client might have stopped, for example after a
 * response that may mean "sold out". The scorecard then shows the race as untested instead of passed.
 */
export function noteUnread(two: ReadyFlows, order: Order): void {
  const bookers = bookersIn(two, order, { accepts: "all" });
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

/** Lists the customers who got their effect. A customer who passes the strict comparison counts with any `leeway`. */
function bookersIn({ route, orders, ownColumns }: ReadyFlows, order: Order, leeway: Omit<Leeway, "varies"> = {}) {
  const varies = (place: string, column: string): boolean =>
    `${place}.${column}` in route.comparison.varying || Boolean(ownColumns?.includes(`${place}.${column}`));
  return order.filter(({ booking, side }, at) => {
    const [{ booking: alone }, other] = [orders[side][0], order[at - 1]?.booking];
    return booking && alone && [{}, leeway].some((one) => booksAsAlone(booking, alone, other, { varies, ...one }));
  });
}

function doubledIn({ route, orders, second }: ReadyFlows, interleaved: Order) {
  const [one, other, oneInTurn, otherInTurn] = [...interleaved, ...orders.second].map(({ booking }) => booking);
  if (!one || !other || !oneInTurn || !otherInTurn) return [];
  // Skip columns with random values, which may be equal by chance, unless the service handed the value out.
  return doubledColumns([one, other], [oneInTurn, otherInTurn], second.renews === "nothing").filter(
    ({ site, isHandedOut }) => isHandedOut || !(site in route.comparison.varying),
  );
}
