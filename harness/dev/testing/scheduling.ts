/** Runs the interleaving scheduler and search on in-process functions, without a target. */

import { InterleavingCoverage } from "../../operations/run/interleavings/interleaving-coverage.ts";
import { RequestHabits } from "../../operations/run/interleavings/request-habits.ts";
import type { Request } from "../../operations/run/interleavings/scheduled-request.ts";
import { runInterleaving, type SchedulerOptions } from "../../operations/run/interleavings/scheduler.ts";
import { type Catalogue, EMPTY_CATALOGUE } from "../../service/store-proxy/catalogue.ts";
import { InterleavingSearch } from "../../service/store-proxy/interleaving-search.ts";

export function schedulerOptions(given: Partial<SchedulerOptions> = {}): SchedulerOptions {
  return {
    blockersOf: async () => [],
    catalogueOf: () => EMPTY_CATALOGUE,
    habits: new RequestHabits(),
    isHarmless: () => false,
    now: () => 0,
    signal: new AbortController().signal,
    until: performance.now() + 60_000,
    ...given,
  };
}

export interface Race {
  readonly requestsFor: (key: string) => readonly [Request, Request];
  readonly effectsOf: (key: string) => Promise<number>;
  readonly catalogue?: Catalogue;
  readonly blockersOf?: SchedulerOptions["blockersOf"];
}

let keys = 0;

/**
 * Races two identical requests through the minimum set of interleavings. Stops at the first interleaving with a missing
 * or duplicate effect.
 */
export async function floorOf({ requestsFor, effectsOf, catalogue = EMPTY_CATALOGUE, blockersOf }: Race) {
  const search = new InterleavingSearch("at-start");
  const coverage = new InterleavingCoverage(() => catalogue);
  const shared = { catalogueOf: () => catalogue, habits: new RequestHabits(), ...(blockersOf && { blockersOf }) };
  let effects = 1;
  for (let next = search.next(); next !== null && effects === 1; next = search.left(1) > 0 ? search.next() : null) {
    keys += 1;
    const key = `key-${keys}-`;
    const options = schedulerOptions({ ...shared, isHarmless: (move) => search.isHarmless(move) });
    const scheduled = await runInterleaving(requestsFor(key), { moves: next.plan }, options);
    search.learn(next, scheduled.moves, scheduled.planned);
    coverage.add(scheduled, 0);
    effects = await effectsOf(key);
  }
  return { effects, gaps: coverage.gaps };
}
