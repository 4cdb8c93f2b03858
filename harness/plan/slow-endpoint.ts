/** Many situations need a request that is still being handled when the next thing happens. */
import type { Endpoint, PlanContext } from "../model/run/scenario.ts";

/** The first endpoint whose handler can be asked to take its time. */
export function slowEndpoint({ endpoints }: PlanContext): (Endpoint & { readonly slowMs: number }) | null {
  const found = endpoints.find(({ slowMs }) => slowMs !== null);
  return found === undefined || found.slowMs === null ? null : { ...found, slowMs: found.slowMs };
}

export const NO_SLOW_ENDPOINT = {
  skip: "no duplicate meets a request at work: the target file names no way to make a handler slow (operations.<name>.slow), and no held statement shows one",
} as const;
