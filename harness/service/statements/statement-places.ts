/**
 * Finds the statements of a fault-free request at which faults can be injected, and recognises them in later requests.
 */
import type { LearnedPlace } from "../../model/run/statement-fault.ts";
import type { SeenStatement } from "../store-proxy/moments.ts";
import type { Sighting, Sightings } from "./own-statements.ts";

/**
 * A stable name for a statement. Redis commands use only their verb: keys differ between requests, and a script is
 * later sent by its hash.
 */
export function placeName({ name, statement }: Pick<SeenStatement, "name" | "statement">): string {
  return statement.namesKeys ? (/^(eval|\w+)/.exec(statement.text)?.[0] ?? name) : name;
}

/** Lists the statements in the order of the second request. Incidental statements, such as a job's, are left out. */
export function placesOf({ first, second, idle }: Sightings): readonly LearnedPlace[] {
  const [earlier, candidates] = [candidatesIn(first), candidatesIn(second)];
  // The samples cannot be compared if the first request was refused.
  const isComparable = earlier.some(({ isOwn }) => isOwn);
  return candidates.flatMap((place): LearnedPlace | [] => {
    const ownIn = (all: readonly LearnedPlace[]) => all.filter(({ isOwn, name }) => isOwn && name === place.name);
    const ownPass = ownIn(candidates).indexOf(place) + 1;
    if (place.isOwn && ownPass <= ownIn(earlier).length) return { ...place, pass: ownPass, needsOwner: true };
    const recurs = earlier.some(({ name, pass }) => name === place.name && pass === place.pass);
    const isIdle = idle.some((one) => placeName(one) === place.name);
    return (place.isOwn ? recurs || !isComparable : recurs && !isIdle) ? place : [];
  });
}

function candidatesIn(seen: readonly Sighting[]): readonly LearnedPlace[] {
  const places: LearnedPlace[] = [];
  const open = new Map<object | undefined, number>();
  for (const [index, one] of seen.entries()) {
    const { facts, whose, session, statement } = one;
    if (facts === undefined || whose === "other") continue;
    const transaction = (facts.isInTransaction ? open.get(session) : undefined) ?? index;
    if (statement.kind === "commit" || statement.kind === "rollback") open.delete(session);
    else open.set(session, transaction);
    if (facts.faults.length === 0) continue;
    const name = placeName(one);
    const pass = places.filter((place) => place.name === name).length + 1;
    places.push({
      database: facts.database,
      faults: facts.faults,
      transaction,
      isOwn: whose !== "unknown",
      name,
      pass,
    });
  }
  return places;
}
