/** The history stores a route of a journey as a group of related messages. */
import type { Micros } from "../target/operation.ts";
import type { Event } from "./event.ts";
import type { RelatedGroup } from "./related.ts";
import type { RouteGroup } from "./route-group.ts";

export function routeEvent(group: RouteGroup, scenario: string, at: Micros): Event {
  return { type: "related", at, scenario, group };
}

export function groupFromStored(stored: RelatedGroup): RelatedGroup {
  return stored;
}
