/**
 * Orders of the statements of two requests. An order is data: at each point at which both requests could make the next
 * step, the side that made it.
 */

/** The first or the second request. Each has a replica of its own. */
export type Side = 0 | 1;

/**
 * What the two requests find. `fresh`: a key that was never used. `finished`: one with a stored answer. `orphaned`: one
 * whose first request was lost after its claim, and whose lease has expired.
 */
export const ORDER_STARTS = ["fresh", "finished", "orphaned"] as const;
export type OrderStart = (typeof ORDER_STARTS)[number];

/** How many orders are played. */
export interface OrderLimits {
  /** A switch leaves a request that could have gone on. Null: no limit. */
  readonly switchesMax: number | null;
  /** A run has these limits instead of a time limit, so that it covers the same on every machine. */
  readonly counts?: Readonly<Record<OrderStart, number>>;
  /** No further order begins after this time. */
  readonly ms: number;
  /** Nor after this moment, on the clock of `performance.now()`. */
  readonly endsAt?: number;
  /** Every endpoint is played, not only the first one. */
  readonly isWhole: boolean;
  /** Play only this order, `times` times. */
  readonly only?: ChosenOrder;
}

export interface ChosenOrder {
  readonly endpoint: string;
  readonly start: OrderStart;
  readonly sides: readonly Side[];
  readonly times: number;
}
