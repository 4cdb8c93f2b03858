/** Finds an endpoint for scenarios in which a request must still be running during the next step. */
import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";

/** The first endpoint whose handler can be made slow. */
export function slowEndpoint({ endpoints }: PlanContext): (Endpoint & { readonly slowMs: number }) | null {
  const found = endpoints.find(({ slowMs }) => slowMs !== null);
  return found === undefined || found.slowMs === null ? null : { ...found, slowMs: found.slowMs };
}
