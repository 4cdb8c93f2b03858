/**
 * One route of a journey with its trials. The type extends a group of related messages, so that the shared judge and the
 * reports can read the trials of both. The `measures` of a route are empty, because its trials compare the whole state.
 */
import type { History } from "./history.ts";
import type { RelatedGroup, RelatedTrial } from "./related.ts";
import type { RouteFacts, TrialEnd } from "./route-facts.ts";

export interface RouteTrial extends RelatedTrial {
  readonly end: TrialEnd;
}

export interface RouteGroup extends RelatedGroup {
  readonly facts: RouteFacts;
  /** Sentences that say how the service refuses inside a 2xx, as experiments found it. */
  readonly envelope?: readonly string[];
  readonly trials: readonly RouteTrial[];
}

export function isRouteGroup(group: RelatedGroup): group is RouteGroup {
  return "facts" in group;
}

export function routeGroupsIn(scenarios: readonly Pick<History, "related">[]): readonly RouteGroup[] {
  return scenarios.flatMap(({ related = [] }) => related.filter(isRouteGroup));
}

export function hasRoutes({ related = [] }: Pick<History, "related">): boolean {
  return related.some(isRouteGroup);
}

/** Returns the history's `related` groups with `route` replaced by `replacement`. */
export function replacingRoute(history: History, route: RouteGroup, replacement: RouteGroup): Pick<History, "related"> {
  return { related: (history.related ?? []).map((one) => (one === route ? replacement : one)) };
}
