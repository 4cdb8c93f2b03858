/**
 * Converts a route of a journey to and from the history file. The released format stores a route as an event of the type
 * `related`, with its facts under the key `restored`. All other code works with a `RouteGroup`.
 */
import type { Micros } from "../target/operation.ts";
import type { Event } from "./event.ts";
import type { RelatedGroup, StoredGroup } from "./related.ts";
import type { RouteGroup } from "./route-group.ts";

export function routeEvent({ facts, ...group }: RouteGroup, scenario: string, at: Micros): Event {
  return { type: "related", at, scenario, group: { ...group, restored: facts } };
}

/** Returns a stored route as a `RouteGroup`, and any other group unchanged. */
export function groupFromStored(stored: StoredGroup): RelatedGroup | RouteGroup {
  const { restored, ...group } = stored;
  return restored === undefined ? stored : { ...group, facts: restored };
}
