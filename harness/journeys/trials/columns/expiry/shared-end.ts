/**
 * Finds keys that expire together, such as those of one day or of one Redis hash. An early key then shows a long
 * retention, although a late one lasts only seconds.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { Play } from "../../../play/play.ts";
import { type Checkpoint, changedRows } from "../../../play/state/checkpoint.ts";
import type { Bounds } from "../../experiments/life/usual-times.ts";
import { sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { aged } from "./aged-key.ts";
import { collectsKey } from "./counted-cleanup.ts";

/** Two probes lie this far before and after midnight, because each takes some time. */
const MARGIN_MS = 30_000;
const HALF_HOUR_MS = 1_800_000;
/** A store with one bucket for each hour of a day also forgets at a full hour, but not before this age. */
const OTHER_ZONE_MS_MAX = 46 * HALF_HOUR_MS;

/** Whether a retry runs again when its key is `ms` older than in `from`. Default: a key that has just completed. */
type IsForgotten = (ms: number, from?: Checkpoint) => Promise<boolean>;

/** Says when the keys expire, if they do so together. */
export async function sharedEndOf(route: JourneyRoute, bounds: Bounds, isForgotten: IsForgotten) {
  if (await endsAtMidnight(bounds, isForgotten, route.service.signal)) return "at midnight";
  return (await endsWithOlderKey(route, bounds, isForgotten)) ? "when the oldest one ends" : undefined;
}

export async function endsAtMidnight(bounds: Bounds, isForgotten: IsForgotten, signal?: AbortSignal): Promise<boolean> {
  const { keptMs, withinMs } = bounds;
  const usual = [new Date().setUTCHours(0, 0, 0, 0), new Date().setHours(0, 0, 0, 0)];
  for (const midnight of new Set([...usual, ...(await midnightOfOtherZone(bounds, isForgotten, signal))])) {
    const sinceMs = (): number => Date.now() - midnight;
    // A key that ends at one of the round bounds would look the same.
    if (sinceMs() - MARGIN_MS <= keptMs || sinceMs() + MARGIN_MS >= withinMs) continue;
    if ((await isForgotten(sinceMs() + MARGIN_MS)) && !(await isForgotten(sinceMs() - MARGIN_MS))) return true;
  }
  return false;
}

/** The latest half hour whose keys are forgotten, unless they last a round time. A business day may start there. */
async function midnightOfOtherZone({ keptMs, withinMs }: Bounds, isForgotten: IsForgotten, signal?: AbortSignal) {
  const oldestMs = Math.min(withinMs - MARGIN_MS, OTHER_ZONE_MS_MAX);
  if (oldestMs <= keptMs || !(await isForgotten(oldestMs))) return [];
  let forgotten = Math.floor((Date.now() - oldestMs) / HALF_HOUR_MS);
  let kept = Math.ceil((Date.now() - keptMs) / HALF_HOUR_MS);
  while (kept - forgotten > 1) {
    const middle = Math.floor((forgotten + kept) / 2);
    if (await isForgotten(Date.now() - middle * HALF_HOUR_MS + MARGIN_MS)) forgotten = middle;
    else kept = middle;
  }
  // Near a half hour, a retention such as five hours would end at one too.
  await sleep(Math.max(0, 4 * MARGIN_MS - ((Date.now() + 2 * MARGIN_MS) % HALF_HOUR_MS)), undefined, { signal });
  return [forgotten * HALF_HOUR_MS];
}

/** Whether a key that follows an old one is forgotten at an age at which it is known when it comes alone. */
async function endsWithOlderKey(route: JourneyRoute, { keptMs, withinMs }: Bounds, isForgotten: IsForgotten) {
  const { name, request, target, plays, learnt } = route;
  const sharesRow = changedRows(request.before, request.settled).some((row) => collectsKey(row, request.key ?? ""));
  if (!sharesRow || keptMs === 0) return false;
  const playFrom = (base: Checkpoint) => new Play(route, sequenceTrial("clean", [name]), base);
  const older = playFrom(await target.state.restore(request.before, plays.restoring));
  await sendOtherKeys(route, older, { count: 1, next: () => 0 });
  await target.waits.settle(learnt.quietMs);
  const later = playFrom(await aged(route, await target.state.checkpoint(), withinMs - keptMs / 2, 0));
  await later.send([name], 0);
  await target.waits.settle(learnt.quietMs);
  return later.open.length === 0 && isForgotten(keptMs, await target.state.checkpoint());
}
