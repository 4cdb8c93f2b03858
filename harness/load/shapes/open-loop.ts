/**
 * Starts every request at its scheduled time, whether or not earlier ones have a response. So a stall of the target
 * counts in the latency of every request that it delays. If the generator itself is late, it starts the overdue
 * requests at once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";

export interface LoopClock {
  now(): Micros;
  /** Returns at most one tick of the clock late. */
  sleepMs(ms: number): Promise<void>;
  /** Spins the event loop until this time, and at least once, so that responses are read. */
  turnUntil(time: Micros): Promise<void>;
}

/** After starting this many overdue requests in a row, the loop yields so that responses can be read. */
const STARTS_AT_ONCE_MAX = 16;
/** A timer may fire this late, so the last part of a wait spins the event loop instead. */
const TIMER_MICROS = 1_200;

/** `start` gets the index of the scheduled time, and how late it is. It returns false to end the loop. */
export async function openLoop(
  times: Iterable<Micros>,
  clock: LoopClock,
  start: (index: number, lateMicros: Micros) => boolean,
): Promise<void> {
  let startsAtOnce = 0;
  let index = -1;
  for (const time of times) {
    index += 1;
    for (let left = time - clock.now(); left > 0; left = time - clock.now()) {
      startsAtOnce = 0;
      await (left > TIMER_MICROS ? clock.sleepMs(Math.floor((left - TIMER_MICROS) / 1000) + 1) : clock.turnUntil(time));
    }
    if (startsAtOnce >= STARTS_AT_ONCE_MAX) {
      startsAtOnce = 0;
      await clock.turnUntil(time);
    }
    startsAtOnce += 1;
    if (!start(index, clock.now() - time)) return;
  }
}

/**
 * The iterations of an empty loop of about ten microseconds. It delays the reading of a response by at most that time.
 */
const PAUSE_STEPS = 30_000;

/**
 * Slows down the spinning event loop. Each turn creates garbage, whose collection would add to the measured latencies.
 * This counts iterations, because reading a clock creates garbage too.
 */
function pause(): void {
  for (let step = 0; step < PAUSE_STEPS; step += 1);
}

export function loopClock(now: () => Micros): LoopClock {
  return {
    now,
    sleepMs: async (ms) => void (await sleep(ms)),
    turnUntil: (time) =>
      new Promise((resolve) => {
        const turn = (): void => {
          if (now() >= time) {
            resolve();
            return;
          }
          pause();
          setImmediate(turn);
        };
        setImmediate(turn);
      }),
  };
}
