import { expect, test } from "vitest";
import { type LoopClock, openLoop } from "./open-loop.ts";

/** This clock advances only during waits. Timers are late by `timerMicros`, and an event loop turn takes 10 µs. */
class FakeClock implements LoopClock {
  micros = 0;
  turns = 0;
  readonly #timerMicros: number;

  constructor(timerMicros = 900) {
    this.#timerMicros = timerMicros;
  }

  now(): number {
    return this.micros;
  }

  async sleepMs(ms: number): Promise<void> {
    this.micros += ms * 1000 + this.#timerMicros;
  }

  async turnUntil(time: number): Promise<void> {
    do {
      this.turns += 1;
      this.micros += 10;
    } while (this.micros < time);
  }
}

const every = (micros: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => (index + 1) * micros);

test("each start is on time although timers are late", async () => {
  const clock = new FakeClock();
  const late: number[] = [];
  await openLoop(every(5_000, 50), clock, (_, lateMicros) => late.push(lateMicros) > 0);
  expect(late).toHaveLength(50);
  expect(Math.min(...late)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...late)).toBeLessThanOrEqual(1_000);
});

test("the event loop sleeps during most of a long wait", async () => {
  const clock = new FakeClock(0);
  await openLoop([1_000_000], clock, () => true);
  expect(clock.turns).toBeLessThan(200);
});

test("after a stall, overdue requests start at once and say how late they are, and later ones are on time", async () => {
  const clock = new FakeClock();
  const started: [number, number][] = [];
  await openLoop(every(1_000, 100), clock, (index, late) => {
    started.push([index, late]);
    if (index === 9) clock.micros += 50_000;
    return true;
  });
  expect(started.map(([index]) => index)).toEqual(every(1, 100).map((number) => number - 1));
  expect(started[10]?.[1]).toBeGreaterThanOrEqual(49_000);
  expect(started[99]?.[1]).toBeLessThanOrEqual(1_000);
});

test("the event loop turns between overdue starts, so that answers are read", async () => {
  const clock = new FakeClock();
  clock.micros = 1_000_000;
  await openLoop(every(1, 160), clock, () => true);
  expect(clock.turns).toBeGreaterThanOrEqual(9);
});

test("the loop ends when a start returns false", async () => {
  let starts = 0;
  await openLoop(every(10, 100), new FakeClock(), () => {
    starts += 1;
    return starts < 3;
  });
  expect(starts).toBe(3);
});
