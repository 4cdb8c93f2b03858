/**
 * Deals the routes of a journey to the shards of a run. Each shard records the test on its own machine, and must reach
 * the same deal. So the deal uses only what the test has sent, and never times, jobs, or the order of the requests.
 */
import type { Shard } from "./shard.ts";

/** A key or an event adds the checks of its contract, and trials of retries. That about triples the requests of a route. */
const COST = { plain: 1, promised: 3 };

export interface DealtRoute {
  readonly route: string;
  /** Whether the request states that it takes effect once, with a key or as an event. */
  readonly isPromised: boolean;
}

/** What one shard has made of its recording of a journey. */
export interface RouteDeal {
  readonly journey: string;
  /** The recorded routes that this shard is responsible for, also those that wrote nothing. */
  readonly own: readonly string[];
  /** The routes that wrote in this recording, and that it has left to other shards. */
  readonly left: readonly string[];
}

export class RouteDealer {
  readonly #shard: Shard;
  readonly #loads: number[];
  readonly #places = new Map<string, number>();

  constructor(shard: Shard) {
    this.#shard = shard;
    this.#loads = Array.from({ length: shard.count }, () => 0);
  }

  /** Gives each new route, costliest first, to the shard with the least work. A route of an earlier journey keeps its shard. */
  deal(routes: readonly DealtRoute[]): void {
    const costs = new Map<string, number>();
    for (const { route, isPromised } of routes)
      costs.set(route, Math.max(costs.get(route) ?? 0, COST[isPromised ? "promised" : "plain"]));
    // Compare code units, because the locale may differ between machines.
    const ordered = [...costs].sort(([one, cost], [other, otherCost]) => otherCost - cost || (one < other ? -1 : 1));
    for (const [route, cost] of ordered) {
      const place = this.#places.get(route) ?? this.#loads.indexOf(Math.min(...this.#loads));
      this.#places.set(route, place);
      this.#loads[place] = (this.#loads[place] ?? 0) + cost;
    }
  }

  /** A route that was not dealt goes by a hash of its name, so it does not move any other route. */
  isOwn(route: string): boolean {
    return (this.#places.get(route) ?? hashOf(route) % this.#shard.count) === this.#shard.index - 1;
  }
}

/** The routes of each of `count` shards. */
export function sharesOf(routes: readonly DealtRoute[], count: number): readonly (readonly string[])[] {
  const names = [...new Set(routes.map(({ route }) => route))];
  return Array.from({ length: count }, (_, at) => {
    const dealer = new RouteDealer({ index: at + 1, count });
    dealer.deal(routes);
    return names.filter((route) => dealer.isOwn(route));
  });
}

/** The routes that some shard has left to the others, and that none of them has taken. */
export function droppedRoutes(deals: readonly RouteDeal[]): readonly string[] {
  const isTaken = (journey: string, route: string): boolean =>
    deals.some((one) => one.journey === journey && one.own.includes(route));
  return [...new Set(deals.flatMap(({ journey, left }) => left.filter((route) => !isTaken(journey, route))))].sort();
}

function hashOf(route: string): number {
  return [...route].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % 1_000_003, 0);
}
