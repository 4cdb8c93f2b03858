/**
 * Building blocks for testing a request that is designed to fail after its charge, so that the service must refund it.
 */
import type { CallPoint } from "../../model/run/outbound.ts";
import type { AttemptPlan, Endpoint, Need, PlanContext } from "../../model/run/scenario.ts";
import { endpointNeed } from "./need.ts";

export const COMPENSATED: Need = endpointNeed(
  "`operations.*.compensated`",
  ({ compensation }) => compensation !== undefined,
  "no request is known that fails by design after its charge (operations.<name>.compensated)",
  "no-compensated",
);

export const FAILING = { payload: { kind: "compensated" } } as const;

export function compensatedEndpoints({ endpoints }: PlanContext): readonly Endpoint[] {
  return endpoints.filter(({ compensation }) => compensation !== undefined);
}

export function failingAttempt({ callers }: PlanContext, endpoint: Endpoint, name: string): AttemptPlan {
  return { operation: `${endpoint.name} ${name}`, endpoint: endpoint.name, caller: callers[0], ...FAILING };
}

/**
 * Whether each charge and each compensating call identifies its operation. Only then can several operations run at
 * once.
 */
export function hasNamedCalls({ compensation }: Endpoint): boolean {
  return (compensation?.undoings ?? []).every(({ charge, undo }) => charge.isNamed && (undo?.isNamed ?? true));
}

export function undoPointsOf(endpoint: Endpoint): readonly CallPoint[] {
  const isNamed = hasNamedCalls(endpoint);
  return (endpoint.compensation?.undoings ?? []).flatMap(({ undo }) => (undo ? { ...undo, isNamed } : []));
}
