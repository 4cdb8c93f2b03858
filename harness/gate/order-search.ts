/**
 * Finds all orders of the statements of two requests, those with the fewest switches first. A switch leaves a request that
 * could have gone on. An order is a list of choices: at each point at which both requests could make the next step, the
 * side that made it. Orders that differ only in steps that do not feel each other are played once.
 */
import type { Side } from "../model/run/order.ts";

/** A point at which the player could choose. */
export interface Choice {
  /** The sides that could make the next step, always both. */
  readonly chosen: Side;
  /** The side that made the step before, if it could have gone on. */
  readonly last: Side | null;
  /** Equal for two moments after which the same orders can follow. */
  readonly state: string;
  /** The statements with which both sides wait. */
  readonly place: string;
}

export interface Order {
  /** The choices to make; what comes after them goes on with as few switches as possible. */
  readonly prefix: readonly Side[];
  readonly switches: number;
  /**
   * How many orders before it branch off at the same statements. A request that repeats a statement 200 times would
   * otherwise keep the first look at the others waiting.
   */
  readonly rank: number;
}

export class OrderSearch {
  /** By the number of switches. */
  readonly #waiting: Order[][] = [[{ prefix: [], switches: 0, rank: 0 }]];
  readonly #seen = new Set<string>();
  readonly #branches = new Map<string, number>();
  readonly #isSymmetric: boolean;
  #played = 0;

  /** `isSymmetric`: the two requests are equal, so that it does not matter which of them begins. */
  constructor(isSymmetric: boolean) {
    this.#isSymmetric = isSymmetric;
  }

  /** The next order to play, with at most so many switches; null: there is none. */
  next(switchesMax = Infinity): Order | null {
    for (const [switches, orders] of this.#waiting.entries()) {
      if (switches > switchesMax) return null;
      if (orders.length === 0) continue;
      const first = orders.reduce((best, order, index) => (order.rank < (orders[best]?.rank ?? 0) ? index : best), 0);
      const [order] = orders.splice(first, 1);
      this.#played += 1;
      return order ?? null;
    }
    return null;
  }

  /** Takes in the choices that an order met when it was played, and with them the orders that branch off. */
  learn({ prefix }: Order, choices: readonly Choice[]): void {
    let switches = 0;
    for (const [index, { chosen, last, state, place }] of choices.entries()) {
      this.#seen.add(`${state} ${chosen}`);
      const other: Side = chosen === 0 ? 1 : 0;
      const isFirst = index === 0 && last === null;
      const edge = `${state} ${other}`;
      if (index >= prefix.length && !(isFirst && this.#isSymmetric) && !this.#seen.has(edge)) {
        this.#seen.add(edge);
        const before = choices.slice(0, index).map((choice) => choice.chosen);
        const cost = switches + (last !== null && last !== other ? 1 : 0);
        this.#add({ prefix: [...before, other], switches: cost, rank: this.#rankAt(`${cost} ${other} ${place}`) });
      }
      if (last !== null && last !== chosen) switches += 1;
    }
  }

  get played(): number {
    return this.#played;
  }

  /** Orders that are known and were not played yet. Playing them can bring up others. */
  get left(): number {
    return this.#waiting.reduce((sum, orders) => sum + orders.length, 0);
  }

  /** Every order with fewer switches than this was played. */
  get switchesLeft(): number {
    const first = this.#waiting.findIndex((orders) => orders !== undefined && orders.length > 0);
    return first < 0 ? Infinity : first;
  }

  #rankAt(branch: string): number {
    const rank = this.#branches.get(branch) ?? 0;
    this.#branches.set(branch, rank + 1);
    return rank;
  }

  #add(order: Order): void {
    while (this.#waiting.length <= order.switches) this.#waiting.push([]);
    this.#waiting[order.switches]?.push(order);
  }
}
