/**
 * One route of a journey with its trials. The history stores it in the format of a group of related messages: it is an
 * entry of `related`, and only it has the key `restored`.
 */
import type { History } from "./history.ts";
import type { RelatedGroup, RelatedTrial } from "./related.ts";
import type { RouteFacts, TrialEnd } from "./route-facts.ts";

export interface RouteTrial extends RelatedTrial {
  readonly end: TrialEnd;
}

export interface RouteGroup extends RelatedGroup {
  readonly restored: RouteFacts;
  readonly trials: readonly RouteTrial[];
}

export function isRouteGroup(group: RelatedGroup): group is RouteGroup {
  return group.restored !== undefined;
}

export function routeGroupsIn(scenarios: readonly Pick<History, "related">[]): readonly RouteGroup[] {
  return scenarios.flatMap(({ related = [] }) => related.filter(isRouteGroup));
}
