/** Joins what experiments have measured about one route in two recordings, environments, or runs. */

import { joinedLives } from "./key-life.ts";
import type { RouteFacts } from "./route-facts.ts";
import { joinedIdentities } from "./route-identity.ts";

type Measures = Pick<RouteFacts, "keyLife" | "identity" | "remarks" | "objects" | "source">;

/** Where both have measured the same thing, `own` wins. */
export function joinedMeasures(other: Measures, own: Measures): Measures {
  const identity = joinedIdentities(other.identity, own.identity);
  const remarks = [...new Set([other, own].flatMap((one) => one.remarks ?? []))];
  const { objects = other.objects, source = other.source } = own;
  return {
    ...((other.keyLife || own.keyLife) && { keyLife: joinedLives(other.keyLife, own.keyLife) }),
    ...(identity && { identity }),
    ...(remarks.length > 0 && { remarks }),
    ...(objects && { objects }),
    ...(source && { source }),
  };
}
