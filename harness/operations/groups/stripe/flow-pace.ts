/**
 * Measures, in trials that are not judged, how long the target keeps working after an operation and after its events.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import type { Bookings } from "../related/bookings.ts";
import type { ObjectRunner, Pace } from "../related/object-runner.ts";

const LOOK_EVERY_MS = 25;
/** The first wait for writes after a response. It is short, because most services have no background work. */
const GLANCE_MS = 100;
const PAUSE_MS = { least: 150, most: 5_000 };
/** The longest time to watch for writes, in case a service never stops writing. */
const WATCH_MS_MAX = 10_000;

type Delays = Pick<Pace, "afterOpeningMs" | "afterMessageMs">;

/**
 * Chooses the waits between a trial's steps. `sent` names the request and its events. `isLate` is true if background
 * work has already been seen.
 */
export async function paceOf(runner: ObjectRunner, sent: readonly string[], isLate: boolean): Promise<Pace> {
  const [glance] = isLate ? [] : [await delaysOf(runner, sent, GLANCE_MS)];
  if (glance?.afterMessageMs === 0 && glance.afterOpeningMs === 0) return runner.pace;
  // Wait for earlier work to end. The wait also detects tables that change constantly.
  await runner.bookings.untilQuiet(PAUSE_MS.least);
  const samples = [await delaysOf(runner, sent, EFFECT_WITHIN_MS), await delaysOf(runner, sent, EFFECT_WITHIN_MS)];
  const pauseFor = (delayMs: number): number => Math.min(Math.max(2 * delayMs, PAUSE_MS.least), PAUSE_MS.most);
  const openingMs = Math.max(...samples.map((one) => one.afterOpeningMs));
  const afterOpeningMs = openingMs === 0 ? 0 : pauseFor(openingMs);
  const afterMessageMs = pauseFor(Math.max(...samples.map((one) => one.afterMessageMs), afterOpeningMs / 2));
  return { afterSetupMs: afterMessageMs, afterOpeningMs, afterMessageMs, isInStep: false };
}

/** The longest pause before a write that follows a response, or 0 if no write came within `withinMs`. */
async function delaysOf(runner: ObjectRunner, sent: readonly string[], withinMs: number): Promise<Delays> {
  const delays = { afterOpeningMs: 0, afterMessageMs: 0 };
  await runner.playOwn(trialOf("clean", []), async (trial) => {
    for (const [index, step] of inTurn(sent).entries()) {
      await runner.step(trial, step);
      const ms = await longestSilence(
        runner.bookings,
        index === 0 || index === sent.length - 1 ? withinMs : LOOK_EVERY_MS,
      );
      if (index === 0) delays.afterOpeningMs = ms;
      else if (ms > 0) delays.afterMessageMs = Math.max(delays.afterMessageMs, ms, Math.min(withinMs, GLANCE_MS));
    }
    return false;
  });
  return delays;
}

async function longestSilence(bookings: Bookings, withinMs: number): Promise<number> {
  await bookings.newPlaces();
  const from = performance.now();
  let [lastAt, longestMs] = [from, 0];
  while (performance.now() - lastAt < withinMs && performance.now() - from < WATCH_MS_MAX) {
    await sleep(LOOK_EVERY_MS);
    if ((await bookings.newPlaces()).length === 0) continue;
    longestMs = Math.max(longestMs, performance.now() - lastAt);
    lastAt = performance.now();
  }
  return longestMs;
}
