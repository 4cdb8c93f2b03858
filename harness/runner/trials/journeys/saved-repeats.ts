/** Compares what the repeats of a journey do with its snapshot, and leaves the result in the facts of each route. */
import { grouped } from "../../../core/grouped.ts";
import { repeatOf } from "../../../model/run/restored.ts";
import {
  isSafeRepeat,
  type JourneyFile,
  lostSafety,
  plainRoute,
  type RepeatEffect,
} from "../../../model/target/journeys.ts";
import type { JourneyRoute } from "./journey-route.ts";

/** `isUpdated`: this run will write the snapshot. */
export function compareWithSnapshot(routes: Iterable<JourneyRoute>, { saved }: JourneyFile, isUpdated = false): void {
  if (saved === undefined) return;
  const all = [...routes];
  const formerly = new Map(all.map(({ request }) => [plainRoute(request.route), plainRoute(request.formerRoute)]));
  const unanswered = all.map(({ run }) => run.facts).filter(({ answer }) => answer === undefined);
  for (const [route, ways] of grouped(unanswered, (one) => plainRoute(one.route))) {
    const was = saved[route] ?? saved[formerly.get(route) ?? route] ?? [];
    const now = ways.map((facts) => repeatOf(facts)?.effect);
    for (const [index, facts] of ways.entries()) {
      const [before, effect] = [was[index], now[index]];
      if (effect === undefined) continue;
      const isLike = (one: RepeatEffect): boolean => (isSafeRepeat(effect) ? isSafeRepeat(one) : one === effect);
      if (effect === "runs-again" && before && isSafeRepeat(before) && lostSafety(was, now)) facts.wasSafe = before;
      else if (!isUpdated && !was.some(isLike)) facts.isUnsaved = true;
    }
  }
}
