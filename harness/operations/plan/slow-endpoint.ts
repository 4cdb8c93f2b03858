/** Finds an endpoint for scenarios in which a request must still be running during the next step. */
import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";

/** The first endpoint whose handler can be made slow. */
export function slowEndpoint({ endpoints }: PlanContext): (Endpoint & { readonly slowMs: number }) | null {
  const found = endpoints.find(({ slowMs }) => slowMs !== null);
  return found === undefined || found.slowMs === null ? null : { ...found, slowMs: found.slowMs };
}

/** For a scenario that is still useful without a slow handler. With `--url`, a request has only its usual time. */
export function runningEndpoint(context: PlanContext): (Endpoint & { readonly slowMs: number }) | null {
  const { direct, endpoints } = context;
  return direct ? { ...endpoints[0], slowMs: direct.requestMs } : slowEndpoint(context);
}
