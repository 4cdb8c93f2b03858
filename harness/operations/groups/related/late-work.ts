/**
 * Detects background work that continues after a service's responses, and measures the longest pause within that work.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import type { Booking, Bookings } from "./bookings.ts";

/** The shortest wait for work after a response. */
const QUIET_MS = 300;
const QUIET_MS_MAX = 10_000;

export interface Lateness {
  /** The longest expected pause within late work, or 0 if no work came late. */
  readonly quietMs: number;
  /** Some of the late work names no object. */
  readonly isUnnamed: boolean;
  /** The setup also causes late work, so an object is not complete when its setup has responded. */
  readonly isOfSetup: boolean;
  readonly isQuiet: boolean;
}

/**
 * Waits for late work and measures it. `firstAt` is when the first object got its responses; the wait for a job counts
 * from then.
 */
export async function settle(bookings: Bookings, firstAt: number): Promise<Lateness> {
  await bookings.idle();
  const idleAt = performance.now();
  // For scheduled runs, count from the last one, because later runs hide the late work of earlier ones.
  const respondedAt = bookings.takesAll ? idleAt : firstAt;
  await sleep(Math.max(0, respondedAt + EFFECT_WITHIN_MS - QUIET_MS - performance.now()));
  let isQuiet = await bookings.untilQuiet(QUIET_MS);
  if ((await overdueIn(bookings)).length === 0) return { quietMs: 0, isUnnamed: false, isOfSetup: false, isQuiet };
  isQuiet &&= await bookings.untilQuiet(EFFECT_WITHIN_MS);
  const work = await overdueIn(bookings);
  // If no write identifies its object, measure from the end of the last trial. Only then can such a write be recognised
  // as late.
  const from = work.some(({ isNamed }) => isNamed) ? respondedAt : idleAt;
  const times = [
    from,
    ...work.flatMap(({ at }) => (bookings.takesAll && at < from ? [] : at)).sort((one, other) => one - other),
  ];
  const pauseMs = times.reduce((most, at, index) => Math.max(most, at - (times[index - 1] ?? at)), 0);
  const quietMs = work.length === 0 ? 0 : Math.min(Math.max(QUIET_MS, 1.5 * pauseMs), QUIET_MS_MAX);
  const isOfSetup = work.some(({ trial }) => trial?.messages.length === 0);
  return { quietMs, isUnnamed: work.some(({ isNamed }) => !isNamed), isOfSetup, isQuiet };
}

export async function overdueIn(bookings: Bookings): Promise<readonly Booking[]> {
  return (await bookings.activity()).filter(({ isOverdue }) => isOverdue);
}

/** Every compose stack counts, because any of its containers may be a worker. */
export function mayHaveWorkers(start: TargetFile["start"]): boolean {
  return start?.compose !== undefined || Object.keys(start?.beside ?? {}).length > 0;
}
