/** Scenarios that run the interleavings of the statements of two requests. */

import { INTERLEAVING_STARTS, type InterleavingStart } from "../../model/run/interleaving.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { hasLongLease } from "../../model/run/retry-policy.ts";
import type {
  AttemptPlan,
  Endpoint,
  InterleavingPair,
  Need,
  Plan,
  PlanContext,
  Scenario,
  Step,
} from "../../model/run/scenario.ts";
import { needed } from "./need.ts";
import { isQuick } from "./quick-run.ts";
import { warmUpInTurn } from "./warm-up.ts";

interface InterleavingScenario {
  /** The scenario's id. */
  readonly id: string;
  readonly title: string;
  readonly requirement: string;
  readonly exercises: readonly InvariantId[];
  readonly isSymmetric: boolean;
  /** For `explore`: the fraction of the remaining time that this scenario gets. */
  readonly share: (context: PlanContext) => number;
  /** The scenario's prerequisites, in addition to the store proxy. */
  readonly needs?: readonly Need[];
  /** Selects the endpoints that have such a pair. Default: all. */
  readonly fits?: (endpoint: Endpoint) => boolean;
  readonly pair: (endpoint: Endpoint, operation: string, context: PlanContext) => readonly [AttemptPlan, AttemptPlan];
}

const STORE_PROXY: Need = {
  text: "`start` with two replicas and a store without TLS",
  unmet: ({ interleavings }) => ("skip" in interleavings ? interleavings : null),
};

export function interleavingsOf({
  pair,
  needs = [],
  fits = () => true,
  isSymmetric,
  share,
  ...facts
}: InterleavingScenario): Scenario {
  return {
    ...facts,
    faulty: true,
    usesStoreProxy: true,
    needs: [STORE_PROXY, ...needs],
    plan(context): Plan {
      const limits = limitsOf(context);
      const endpoints = context.endpoints.filter(fits);
      const first = needed(endpoints[0]);
      if ("skip" in limits) return limits;
      const starts = INTERLEAVING_STARTS.filter(
        (start) => limits.counts?.[start] !== 0 && (start !== "orphaned" || !hasLongLease(context.contract)),
      );
      const { only } = limits;
      const cases = endpoints.flatMap((endpoint) =>
        starts.map(
          (start): InterleavingPair => ({
            start,
            isSymmetric,
            pair: pair(endpoint, `${endpoint.name}-${start}`, context),
          }),
        ),
      );
      const hasFloor = isSymmetric && limits.floorMs !== undefined;
      const chosen = cases.filter(({ pair: [{ endpoint }], start }) =>
        only === undefined
          ? limits.isWhole || endpoint === first.name || (hasFloor && start === "fresh")
          : isCase(only, endpoint, start),
      );
      // Warm up the other endpoints too. A first request may fill caches with statements that later requests do not
      // send.
      const others = endpoints.slice(1).filter(({ name }) => chosen.some(({ pair }) => pair[0].endpoint === name));
      return [
        ...warmUpInTurn(context, first.name),
        ...others.flatMap(({ name }) => warmUpOf(context, name)),
        {
          do: "interleavings",
          cases: chosen,
          limits: limits.isWhole && only === undefined ? { ...limits, ms: limits.ms * share(context) } : limits,
        },
      ];
    },
  };
}

/** Removes `floorMs` from the limits in a quick run. */
function limitsOf(context: PlanContext): PlanContext["interleavings"] {
  const { interleavings } = context;
  if ("skip" in interleavings || interleavings.isWhole || !isQuick(context)) return interleavings;
  const { floorMs: _, ...limits } = interleavings;
  return limits;
}

/** Whether the target can send two different payloads with one key. */
export function hasPayloads({ endpoints }: PlanContext): boolean {
  return endpoints.some(({ fields }) => fields.length > 0);
}

function warmUpOf({ callers: [caller] }: PlanContext, endpoint: string): readonly Step[] {
  return [0, 1].map((replica) => ({
    do: "persist",
    attempts: [{ operation: `${endpoint}-warm-up-${replica}`, endpoint, caller, replica }],
  }));
}

function isCase(
  only: { readonly endpoint: string; readonly start: InterleavingStart },
  endpoint: string,
  start: InterleavingStart,
): boolean {
  return only.endpoint === endpoint && only.start === start;
}
