/** Scenarios that play the orders of the statements of two requests. */
import type { InvariantId } from "../model/run/invariant.ts";
import { ORDER_STARTS, type OrderStart } from "../model/run/order.ts";
import { hasLongLease } from "../model/run/patience.ts";
import type { AttemptPlan, Endpoint, Need, OrderCase, Plan, PlanContext, Scenario } from "../model/run/scenario.ts";
import { needed } from "./need.ts";
import { warmUpInTurn } from "./warm-up.ts";

export interface Orders {
  /** The scenario's id. */
  readonly id: string;
  readonly title: string;
  readonly requirement: string;
  readonly exercises: readonly InvariantId[];
  readonly isSymmetric: boolean;
  /** Where every order is to be played: its part of the time that is left for it and for the scenarios after it. */
  readonly share: number;
  /** What the pair needs, beside the store proxy. */
  readonly needs?: readonly Need[];
  /** Default: every endpoint has such a pair. */
  readonly fits?: (endpoint: Endpoint) => boolean;
  readonly pair: (endpoint: Endpoint, operation: string, context: PlanContext) => readonly [AttemptPlan, AttemptPlan];
}

const STORE_PROXY: Need = {
  text: "`start` with two replicas and a store without TLS",
  unmet: ({ orders }) => ("skip" in orders ? orders : null),
};

export function ordersOf({ pair, needs = [], fits = () => true, isSymmetric, share, ...facts }: Orders): Scenario {
  return {
    ...facts,
    faulty: true,
    usesGate: true,
    needs: [STORE_PROXY, ...needs],
    plan(context): Plan {
      const { orders: limits } = context;
      const endpoints = context.endpoints.filter(fits);
      const first = needed(endpoints[0]);
      if ("skip" in limits) return limits;
      const starts = ORDER_STARTS.filter(
        (start) => limits.counts?.[start] !== 0 && (start !== "orphaned" || !hasLongLease(context.contract)),
      );
      const { only } = limits;
      const cases = endpoints.flatMap((endpoint) =>
        starts.map(
          (start): OrderCase => ({ start, isSymmetric, pair: pair(endpoint, `${endpoint.name}-${start}`, context) }),
        ),
      );
      const chosen = cases.filter(({ pair: [{ endpoint }], start }) =>
        only === undefined ? limits.isWhole || endpoint === first.name : isCase(only, endpoint, start),
      );
      return [
        ...warmUpInTurn(context, first.name),
        {
          do: "orders",
          cases: chosen,
          limits: limits.isWhole && only === undefined ? { ...limits, ms: limits.ms * share } : limits,
        },
      ];
    },
  };
}

function isCase(
  only: { readonly endpoint: string; readonly start: OrderStart },
  endpoint: string,
  start: OrderStart,
): boolean {
  return only.endpoint === endpoint && only.start === start;
}
