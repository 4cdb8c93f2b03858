/** Compares what a retry does on each route with the saved snapshot, and marks the routes that have changed. */
import { grouped } from "../../../core/grouped.ts";
import { repeatOf } from "../../../model/run/route-facts.ts";
import {
  isSafeRepeat,
  type JourneyFile,
  lostSafety,
  plainRoute,
  type RepeatEffect,
} from "../../../model/target/journeys.ts";
import type { JourneyRoute } from "../journey-route.ts";

/**
 * Marks the routes whose retry behaviour is less safe than in the snapshot, or is missing there.
 * `isUpdated` means that this run rewrites the snapshot.
 */
export function compareWithSnapshot(routes: Iterable<JourneyRoute>, { saved }: JourneyFile, isUpdated = false): void {
  if (saved === undefined) return;
  // An older snapshot may list several of today's routes under one name. That entry then holds their results in order.
  const lineOf = ({ request: { route, formerRoute } }: JourneyRoute): string =>
    plainRoute(saved[plainRoute(route)] || !saved[plainRoute(formerRoute)] ? route : formerRoute);
  const unanswered = [...routes].filter(({ run }) => run.facts.answer === undefined);
  for (const [line, same] of grouped(unanswered, lineOf)) {
    const [was, ways] = [saved[line] ?? [], same.map(({ run }) => run.facts)];
    const now = ways.map((facts) => repeatOf(facts)?.effect);
    for (const [index, facts] of ways.entries()) {
      const [before, effect] = [was[index], now[index]];
      if (effect === undefined) continue;
      const isLike = (one: RepeatEffect): boolean => (isSafeRepeat(effect) ? isSafeRepeat(one) : one === effect);
      const isRegression = effect === "runs-again" && before && isSafeRepeat(before);
      if (isRegression && lostSafety(was, now)) facts.wasSafe = before;
      else if (!isUpdated && !was.some(isLike)) facts.isUnsaved = true;
    }
  }
}
