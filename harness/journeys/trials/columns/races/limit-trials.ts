/** Races of different requests for one limit or one row, such as two payments from a wallet that covers only one. */

import type { AfterRepeats, RaisedAmount } from "../../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { hasUsualSize, raisedAmountsOf } from "../../experiments/limits/raised-amounts.ts";
import { acceptedOf, raceAfter, type SeriesKind, seriesOf, startAfter } from "../../experiments/limits/series.ts";
import { makerOf, shareState } from "../../experiments/requests/further-objects.ts";
import type { Series } from "../../experiments/requests/siblings.ts";
import type { Extent } from "../../journey-route.ts";
import { type JourneyRoute, join, type Phase } from "../../journey-route.ts";

/**
 * How many requests are sent to reach a business limit, such as an empty balance.
 * If that is too few, the amount is raised.
 */
const REPEATS_MAX = { quick: 12, whole: 50 };

export const tryLastAllowed: Phase = (route, extent) => raceForLast(route, route.request, {}, extent);

/**
 * Races two requests after a first one has created their shared row, such as a monthly invoice.
 * Only then can an update be lost.
 */
export const tryLaterRace: Phase = async (route, extent) => {
  const { run } = route;
  const first = (await run.plays.of([run.name])).trial.end.changes;
  const isMade = (place: string): boolean =>
    first.some((one) => one.place === place) && first.every((one) => one.place !== place || one.kind === "insert");
  if (!(await readsWhatItWrites(route, isMade))) return;
  const series = await seriesOf(route, {});
  if (series === null) return;
  const start = { repeats: 1, hasRoom: true } as const;
  const { one, story } = await startAfter(route, series, start);
  const { changes } = (await run.plays.of([one], { story })).trial.end;
  if (changes.some(({ kind, place }) => kind === "update" && isMade(place)))
    await raceAfter(route, series, start, extent);
};

/** Races requests on two objects that share state, such as two orders that are paid from one wallet. */
export const tryOtherObjects: Phase = async (route, extent) => {
  const { facts, plays } = route.run;
  if (facts.repeat?.effect === "runs-again" || plays.restoring.restarts) return;
  const [maker, two] = [makerOf(route), await seriesOf(route, { objects: 2 })];
  if (maker === undefined || two === null || !(await shareState(route, two))) return;
  await raceAfter(route, two, { repeats: 0, objects: 2, hasRoom: true }, extent);
  await raceForLast(route, maker.request, { objects: mostOf(extent) }, extent);
};

/**
 * Repeats the request until a limit leaves room for one more, and then races two.
 * If no limit is reached, it raises the amounts in `withAmount`.
 */
async function raceForLast(
  route: JourneyRoute,
  withAmount: JourneyRequest,
  kind: SeriesKind,
  extent: Extent,
): Promise<void> {
  const findsLimit = async (tried: SeriesKind): Promise<boolean> => {
    const series = await seriesOf(route, tried);
    const heldFor = new Map<string, number>();
    const repeats = series ? (await acceptedOf(route, series, mostOf(extent), heldFor)) - 1 : -1;
    if (series)
      for (const count of new Set(heldFor.values()))
        await tryBreach(route, series, { ...tried, repeats: count, hasRoom: true });
    // If the limit allows only one request with the recorded amount, other trials already cover that race.
    if (series && repeats < Infinity && repeats >= (tried.raised ? 0 : 1))
      await raceAfter(route, series, { ...tried, repeats }, extent);
    return repeats < Infinity;
  };
  const fits = async (raised: RaisedAmount): Promise<boolean> => {
    const series = await seriesOf(route, { raised, ...(kind.objects && { objects: 2 }) });
    if (series === null) return false;
    const plan = sequenceTrial("clean", [], series.from);
    const play = await route.run.plays.send(plan, (one) => one.send([join(route, series.nth(2))], 0));
    return play.open.length === 0 && (await hasUsualSize(play, route.request));
  };
  if ((await findsLimit(kind)) || !(await readsWhatItWrites(route, () => true))) return;
  for await (const raised of raisedAmountsOf(withAmount, fits)) if (await findsLimit({ ...kind, raised })) return;
}

/** Checks the request of a series that has seemed to break one of the `rules`, as a payment beyond the balance may. */
async function tryBreach(route: JourneyRoute, series: Series, after: AfterRepeats): Promise<void> {
  const { one, story, start } = await startAfter(route, series, after);
  await route.run.plays.of([one], { story, start });
  await route.run.tryCleanBreaches();
}

/**
 * Whether the request may both read and write a table that `isWanted` accepts.
 * Logs, caches, and idempotency-key tables do not count.
 */
async function readsWhatItWrites({ run }: JourneyRoute, isWanted: (place: string) => boolean): Promise<boolean> {
  const { points, trial } = await run.plays.of([run.name]);
  const { records } = run;
  const places = trial.end.changes.map(({ place }) => place).filter((one) => isWanted(one) && !records.includes(one));
  const reads = points.flatMap(({ at, tables }) => (at.kind === "read" ? tables : []));
  // Assume a read if reads cannot be attributed: SQLite statements are not observed, and Redis commands name no table.
  const isUnknown = !points.some(({ at }) => at.kind === "commit") || reads.includes(ANY_TABLE);
  return places.some((place) => isUnknown || reads.includes(baseNameOf(place)));
}

function mostOf({ isQuick }: Extent): number {
  return REPEATS_MAX[isQuick ? "quick" : "whole"];
}
