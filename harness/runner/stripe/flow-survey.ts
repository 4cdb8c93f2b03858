/** Trials that are not judged. They find out how late the target works, and which messages it acts on. */

import { setTimeout as sleep } from "node:timers/promises";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Member } from "../related/group.ts";
import { type FlowPlayer, NO_PAUSES, type Pauses } from "./flow-player.ts";
import { beforeCallReturns, inTurn, type Setting } from "./flow-trials.ts";

const LOOK_EVERY_MS = 25;
/** The first look for late work is short, because most services have none. */
const GLANCE_MS = 100;
const PAUSE_MS = { least: 150, most: 5_000 };
/** A service that never stops writing must not block the run. */
const WATCH_MS_MAX = 10_000;

/** `isLate`: work is known to come after a response. */
export async function pausesOf(player: FlowPlayer, isLate: boolean): Promise<Pauses> {
  const [glance] = isLate ? [] : [await delaysOf(player, GLANCE_MS)];
  if (glance?.afterMessageMs === 0 && glance.afterRequestMs === 0) return NO_PAUSES;
  // This also finds the tables that change all the time.
  await player.watch.untilQuiet(PAUSE_MS.least);
  const samples = [await delaysOf(player, EFFECT_WITHIN_MS), await delaysOf(player, EFFECT_WITHIN_MS)];
  const pauseFor = (delaysMs: readonly number[], leastMs: number): number =>
    Math.max(...delaysMs) === 0
      ? leastMs
      : Math.min(Math.max(2 * Math.max(...delaysMs), PAUSE_MS.least), PAUSE_MS.most);
  const afterRequestMs = pauseFor(
    samples.map((one) => one.afterRequestMs),
    0,
  );
  const delaysMs = [...samples.map((one) => one.afterMessageMs), afterRequestMs / 2];
  return { afterRequestMs, afterMessageMs: pauseFor(delaysMs, PAUSE_MS.least) };
}

/** The longest silence before a write that follows a response. 0: none came within `withinMs`. */
async function delaysOf(player: FlowPlayer, withinMs: number): Promise<Pauses> {
  const delays = { ...NO_PAUSES };
  await player.survey(async (trial) => {
    await player.begin(trial);
    delays.afterRequestMs = await longestSilence(player, withinMs);
    for (const [index, member] of player.first.messages.entries()) {
      await player.send(trial, [member]);
      const isLast = index === player.first.messages.length - 1;
      const ms = await longestSilence(player, isLast ? withinMs : LOOK_EVERY_MS);
      delays.afterMessageMs = Math.max(delays.afterMessageMs, ms, ms > 0 ? Math.min(withinMs, GLANCE_MS) : 0);
    }
  });
  return delays;
}

async function longestSilence(player: FlowPlayer, withinMs: number): Promise<number> {
  await player.newWrites();
  const from = performance.now();
  let [lastAt, longestMs] = [from, 0];
  while (performance.now() - lastAt < withinMs && performance.now() - from < WATCH_MS_MAX) {
    await sleep(LOOK_EVERY_MS);
    if ((await player.newWrites()).length === 0) continue;
    longestMs = Math.max(longestMs, performance.now() - lastAt);
    lastAt = performance.now();
  }
  return longestMs;
}

/**
 * Most receivers ignore most types, and trials with those would only cost time. A message may do its work only if it
 * comes first, or early. If no write shows, only the queries can tell, and all messages stay.
 */
export async function activeMessages(player: FlowPlayer): Promise<Pick<Setting, "members" | "inboxes">> {
  const { flow, first, places } = player;
  const { messages, echoes } = first;
  const stranger = flow.stranger;
  player.isLearning = true;
  if (stranger !== undefined)
    await player.play("unknown-type", stranger.name, (trial) => player.sendOne(trial, stranger));
  await inTurn(player, "clean", messages);
  await inTurn(player, "order", messages.toReversed());
  for (const one of messages.slice(1, -1)) await inTurn(player, "order", [one]);
  if (echoes.length > 0) await beforeCallReturns(player, messages);
  player.isLearning = false;
  const ofAny = (stranger && places.get(stranger)) ?? new Set<string>();
  const writesMore = (one: Member): boolean => [...(places.get(one) ?? [])].some((place) => !ofAny.has(place));
  if (messages.some(writesMore)) return { members: messages.filter(writesMore), inboxes: ofAny };
  places.clear();
  return { members: messages, inboxes: new Set() };
}
