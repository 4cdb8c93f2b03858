/** How many more statements, round trips, or commits a new key costs on the branch than on the base. */
import type { Costs } from "../../../service/stores/request-costs.ts";
import type { ExactCosts } from "../exact-costs.ts";
import type { Priced } from "../price/key-price.ts";
import type { BenchClass } from "../report/bench-class.ts";
import type { Count } from "./growth-limit.ts";

export interface Counted {
  readonly exactCosts: ExactCosts;
  readonly priced: Priced;
}

export interface CountGrowth {
  readonly now: number;
  readonly before: number;
  /**
   * Without a baseline: the growth that first uses and replays both have, in statements that do not name the key. They
   * may belong to the key layer, or to other middleware.
   */
  readonly unclear: number;
}

const OF_PRICE = { statements: "statements", "round-trips": "roundTrips", commits: "commits" } as const;

/** Counts both sides in the same way. Returns undefined if a side was not counted. */
export function countGrowthOf(count: Count, branch: Counted, base: Counted): CountGrowth | undefined {
  // A trace waits for the statements after the response, so it is steadier than the counters of a store.
  const source = branch.exactCosts.traced && base.exactCosts.traced ? "traced" : "costs";
  const of = ({ exactCosts }: Counted, name: BenchClass): number => countIn(exactCosts[source]?.get(name), count);
  const [now, before] = [
    of(branch, "first-use") - of(branch, "baseline"),
    of(base, "first-use") - of(base, "baseline"),
  ];
  if (!Number.isNaN(now - before)) return { now, before, unclear: 0 };
  const growthOf = (name: BenchClass): number => of(branch, name) - of(base, name);
  if (source !== "traced" || Number.isNaN(growthOf("first-use"))) return undefined;
  const ofKey = ({ priced }: Counted): number => ("price" in priced ? priced.price.key[OF_PRICE[count]] : 0);
  const unnamed = growthOf("first-use") - (ofKey(branch) - ofKey(base));
  return { now: ofKey(branch), before: ofKey(base), unclear: Math.max(0, Math.min(unnamed, growthOf("replay") || 0)) };
}

export function isCounted({ exactCosts }: Counted): boolean {
  return exactCosts.traced?.has("first-use") ?? false;
}

/** Not a number if it was not counted. A command of Redis counts as a statement. */
function countIn(costs: Costs | undefined, count: Count): number {
  const parts = [costs?.[count], count === "statements" ? costs?.["redis-commands"] : undefined];
  return parts.every((one) => one === undefined) ? Number.NaN : parts.reduce((sum: number, one = 0) => sum + one, 0);
}
