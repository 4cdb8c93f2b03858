/** Races of different requests for one limit or one row, such as two payments from a wallet that covers only one. */

import { baseNameOf } from "../../../../model/run/writes.ts";
import { hasQuery, hidesReads } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { REPEATS_MAX } from "../../experiments/limits/repeats.ts";
import { atLimits } from "../../experiments/limits/rival-limits.ts";
import { raceAfter, seriesOf, startAfter } from "../../experiments/limits/series.ts";
import { seriesLimits } from "../../experiments/limits/series-limits.ts";
import { makerOf, shareState } from "../../experiments/requests/further-objects.ts";
import { meetingOn } from "../../experiments/rivals/meeting.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import type { Extent, JourneyRoute, Phase } from "../../journey-route.ts";
import { join } from "../../journey-route.ts";
import { tryRace } from "./race.ts";

export const tryLastAllowed: Phase = (route, extent) => raceForLast(route, extent);

/**
 * Sends one request that creates a shared row, such as a monthly invoice, and then races two more.
 * Those two both update the existing row, so one of the updates may be lost.
 */
export const tryLaterRace: Phase = async (route, extent) => {
  const first = (await route.baselines.of([route.name])).trial.end.changes;
  const isMade = (place: string): boolean =>
    first.some((one) => one.place === place) && first.every((one) => one.place !== place || one.kind === "insert");
  if (!(await readsWhatItWrites(route, isMade))) return;
  const series = await seriesOf(route, {});
  if (series === null) return;
  const start = { repeats: 1, hasRoom: true } as const;
  const { one, story } = await startAfter(route, series, start);
  const { changes } = (await route.baselines.of([one], { story })).trial.end;
  if (changes.some(({ kind, place }) => kind === "update" && isMade(place)))
    await raceAfter(route, series, start, extent);
};

/** Races requests on two objects that share state, such as two orders that are paid from one wallet. */
export const tryOtherObjects: Phase = async (route, extent) => {
  const [{ facts }, maker] = [route.run, makerOf(route)];
  if (facts.repeat?.effect === "runs-again" && !computesTotal(route.request)) return;
  if (maker === undefined) return;
  if (route.plays.restoring.restarts) return leaveOpen(route, "the service keeps its state in memory");
  const two = await seriesOf(route, { objects: 2 });
  const isReady =
    two !== null && (await route.baselines.of([join(route, two.nth(2))], two.from)).play.open.length === 0;
  if (!isReady && computesTotal(route.request)) await raceAfterSetup(route, extent);
  if (!isReady || !(await shareState(route, two))) return;
  await raceAfter(route, two, { repeats: 0, objects: 2, hasRoom: true }, extent);
  await raceForLast(route, extent, maker.request);
};

/**
 * Races two requests for two objects that other requests must prepare first.
 * For example, two orders must be paid before the requests to ship them can race.
 */
async function raceAfterSetup(route: JourneyRoute, extent: Extent): Promise<void> {
  const side = { request: route.request, row: undefined };
  try {
    const { ready, problem } = await meetingOn(route, { kind: "read", sides: [side, side] });
    if (!ready && problem) leaveOpen(route, problem);
    if (ready && (await tryRace(route, ready.rivals, extent)))
      for (const rivals of await atLimits(route, ready)) await tryRace(route, rivals, extent);
  } catch (error) {
    if (!(error instanceof UnsteadyRival)) throw error;
    leaveOpen(route, error.message);
  }
}

/**
 * Whether the request may compute a sum or a count over a table that it also writes.
 * A total that is stored in a single row does not count, because other trials test the races for one row.
 */
function computesTotal({ steps, changes }: JourneyRequest): boolean {
  const written = changes.map(({ place }) => baseNameOf(place));
  return steps.some((one) => {
    const isTotal = /\b(sum|count) ?\(/.test(one.at.statement?.name ?? "");
    return hidesReads(one) || (isTotal && one.tables.some((table) => written.includes(table)));
  });
}

function leaveOpen({ run }: JourneyRoute, problem: string): void {
  run.candidates.leaveOpen({ situation: "races", id: "a race on two objects" }, `not raced on two objects: ${problem}`);
}

/**
 * For each limit, such as a stock, races two requests in a state in which the service may accept only one of them.
 * If each request needs its own object, such as an order, `maker` is the request that creates that object.
 */
async function raceForLast(route: JourneyRoute, extent: Extent, maker?: JourneyRequest): Promise<void> {
  const limits = await seriesLimits(route, {
    ...(maker && { maker }),
    most: REPEATS_MAX[extent.isQuick ? "quick" : "whole"],
    readsWhatItWrites: await readsWhatItWrites(route, () => true),
  });
  for (const limit of limits) {
    const series = await seriesOf(route, limit);
    if (series) await raceAfter(route, series, limit, extent);
  }
}

/**
 * Whether the request may both read and write a table that `isWanted` accepts.
 * Logs, caches, and idempotency-key tables do not count.
 */
async function readsWhatItWrites(route: JourneyRoute, isWanted: (place: string) => boolean): Promise<boolean> {
  const { points, trial } = await route.baselines.of([route.name]);
  const { records } = route.run;
  const places = trial.end.changes.map(({ place }) => place).filter((one) => isWanted(one) && !records.includes(one));
  const reads = points.flatMap((one) => (one.at.kind === "read" || hasQuery(one) ? one.tables : []));
  // Assume that the request reads the table if we cannot see its reads, as with SQLite or with Redis commands.
  const isUnknown =
    !points.some(({ at }) => at.kind === "commit") || reads.includes(ANY_TABLE) || points.some(hidesReads);
  return places.some((place) => isUnknown || reads.includes(baseNameOf(place)));
}
