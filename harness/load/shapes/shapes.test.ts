import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { QueuedService, type QueuedSettings } from "../../dev/simulators/queued-service.ts";
import { highestRate } from "./rate-search.ts";
import { stepsOf } from "./stages.ts";
import { tickMsOf } from "./start-clock.ts";

describe("the search", () => {
  test("ends at most 5 % below the capacity, also if any one trial fails by chance", () =>
    fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 2, max: 50_000 }),
        fc.integer({ min: 1, max: 20 }),
        async (capacity, unlucky) => {
          let count = 0;
          const found = await highestRate(async (rate, kind) => {
            count += 1;
            return rate <= capacity && (count !== unlucky || kind === "confirm") ? "held" : "failed";
          });
          expect(found).toBeLessThanOrEqual(capacity);
          expect(found).toBeGreaterThan(capacity * 0.95);
        },
      ),
      { seed: 1, numRuns: 300 },
    ));

  test("spends only two trials more after a pause of the machine has failed a low rate", async () => {
    const trialsWith = async (unlucky: number): Promise<number> => {
      let count = 0;
      await highestRate(async (rate) => (++count !== unlucky && rate <= 1_000 ? "held" : "failed"));
      return count;
    };
    expect(await trialsWith(3)).toBeLessThanOrEqual((await trialsWith(0)) + 2);
  });

  test("lowers a rate that only short trials hold, as with a token bucket", async () => {
    const found = await highestRate(async (rate, kind) =>
      rate <= (kind === "confirm" ? 100 : 125) ? "held" : "failed",
    );
    expect(found).toBeGreaterThan(95);
    expect(found).toBeLessThanOrEqual(100);
  });

  test.each([
    [undefined, 25],
    [125, 8],
    [10_000, 3],
  ])("of a journey that takes %s ms begins at %s a second", async (journeyMs, first) => {
    const rates: number[] = [];
    const found = await highestRate(async (rate) => (rates.push(rate) && rate <= 40 ? "held" : "failed"), journeyMs);
    expect(rates[0]).toBe(first);
    expect(found).toBeGreaterThan(38);
  });

  test.each<[QueuedSettings, number]>([
    [{ capacity: 60 }, 30],
    [{ capacity: 1_000 }, 20],
    [{ capacity: 500, spread: 0.5, pauseMs: 100 }, 30],
    [{ capacity: 1_000, spread: 0.5, warmsAfter: 10_000 }, 45],
  ])("finds the capacity of %j within a tenth, in %s s", async (settings, seconds) => {
    const service = new QueuedService(settings, 1);
    const found = await highestRate(service.trialWith([]));
    expect(Math.abs(Number(found) / settings.capacity - 1)).toBeLessThan(0.1);
    expect(service.seconds).toBeLessThan(seconds);
  });

  test("ends a trial early if the service is far behind", async () => {
    const service = new QueuedService({ capacity: 100 }, 1);
    expect(await service.trialWith([])(300, "confirm")).toEqual({ servedRate: Number.NaN });
    expect(service.seconds).toBeLessThan(6);
  });

  test("finds nothing if no rate holds", async () => expect(await highestRate(async () => "failed")).toBeNull());
});

test("the first stage is flat, a later one ramps, and one without time jumps", () => {
  const stages = [
    { durationMs: 2_000, rate: 100 },
    { durationMs: 4_000, rate: 300 },
    { durationMs: 0, rate: 50 },
    { durationMs: 1_000, rate: 50 },
  ];
  expect(stepsOf(stages, 0).map(({ from, rates }) => [from / 1_000_000, ...rates])).toEqual([
    [0, 100, 100],
    [2, 100, 200],
    [4, 200, 300],
    [6, 50, 50],
  ]);
});

test.each([
  ["a fast service", 5, 1_000, 100_000, 1],
  ["a latency of 50 ms", 50, 1_000, 100_000, 5],
  ["a long queue", 2_000, 1_000, 100_000, 10],
  ["a strict limit for late starts", 2_000, 1_000, 5_000, 1],
  ["a low rate", 100, 50, 100_000, 1],
  ["a pause", 0, 0, 100_000, 1],
])("the tick of an open loop fits %s", (_, inFlight, rate, lateMicrosMax, tickMs) => {
  expect(tickMsOf(inFlight, rate, lateMicrosMax)).toBe(tickMs);
});
