/** Finds the tables that may hold a route's idempotency key. */

import { baseNameOf } from "../../../../model/run/writes.ts";
import type { JourneyRoute } from "../../journey-route.ts";

/**
 * Lists the tables that hold the route's idempotency key. If no table has the key in plain text, it lists all tables
 * into which the request inserts, because any of them may hold a hash of the key.
 */
export function tablesOfKey(route: JourneyRoute): readonly string[] {
  const holders = (route.run.facts.evidence?.holdsKey ?? []).filter((place) => placesOfKey(route).includes(place));
  return (holders.length > 0 ? holders : placesOfKey(route)).map(baseNameOf);
}

/**
 * Lists the tables that may hold the idempotency key or its lock: those in which the request inserts a row,
 * even temporarily.
 */
export function placesOfKey({ run: { facts }, baselines }: JourneyRoute): readonly string[] {
  const { changes = [] } = baselines.trials[0]?.end ?? {};
  return [
    ...changes.flatMap(({ kind, place }) => (kind === "insert" ? place : [])),
    ...(facts.evidence?.transient ?? []),
  ];
}
