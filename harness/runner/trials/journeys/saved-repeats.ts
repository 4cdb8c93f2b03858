/** Compares what the repeats of a journey do with its snapshot, and leaves the result in the facts of each route. */
import { grouped } from "../../../core/grouped.ts";
import { type JourneyFile, lostSafety, plainRoute } from "../../../model/target/journeys.ts";
import type { JourneyRoute } from "./journey-route.ts";

/** `isUpdated`: this run will write the snapshot. */
export function compareWithSnapshot(routes: Iterable<JourneyRoute>, { saved }: JourneyFile, isUpdated = false): void {
  if (saved === undefined) return;
  const unanswered = [...routes].map(({ run }) => run.facts).filter(({ answer }) => answer === undefined);
  for (const [route, ways] of grouped(unanswered, (one) => plainRoute(one.route))) {
    const was = saved[route] ?? [];
    const now = ways.map(({ repeat }) => repeat?.effect);
    for (const [index, facts] of ways.entries()) {
      const [before, effect] = [was[index], now[index]];
      if (effect === undefined) continue;
      const runsAgain = effect === "runs-again";
      if (runsAgain && before && before !== effect && lostSafety(was, now)) facts.wasSafe = before;
      else if (!isUpdated && !was.some((one) => (one === "runs-again") === runsAgain)) facts.isUnsaved = true;
    }
  }
}
