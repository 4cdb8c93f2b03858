/**
 * Starts every request at its time, whether or not earlier ones have their responses. This way a target that stalls is
 * charged for every request that it delays. If the generator itself is late, it starts the overdue requests at once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";

export interface LoopClock {
  now(): Micros;
  /** Returns at most one tick of the clock late. */
  sleepMs(ms: number): Promise<void>;
  /** Keeps the event loop turning until this time, and for at least one turn, so that responses are read. */
  turnUntil(time: Micros): Promise<void>;
}

/** After this many overdue starts in a row, responses are read. */
const STARTS_AT_ONCE_MAX = 16;
/** A timer may fire this late, so that the end of a wait is spent turning the event loop. */
const TIMER_MICROS = 1_200;

/** `start` gets the index of the time, and by how much it is late. It returns false to end the loop. */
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

/** An empty loop of about ten microseconds: the longest that it delays the reading of a response. */
const PAUSE_STEPS = 30_000;

/**
 * At a high rate the event loop turns all the time. Each turn leaves garbage, and collecting it would show in
 * somebody's latency. This pause makes fewer turns. It counts steps because reading a clock leaves garbage, too.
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
