import { expect, test } from "vitest";
import { RivalWaits, type Stall } from "./rival-waits.ts";

/** Returns the time at which a simulated competitor responds, if the pause ends at `heldMs`. */
type Competitor = (heldMs: number) => number;

const behindLock: Competitor = (heldMs) => heldMs + 20;

async function race(competitor: Competitor, waits = new RivalWaits(), place = "POST /a") {
  const pauses: number[] = [];
  const { played, hasRaced } = await waits.race<readonly Stall[]>({
    play: async (patienceMs) => {
      const heldMs = Math.max(260, patienceMs);
      const tookMs = competitor(heldMs);
      pauses.push(heldMs);
      return tookMs <= heldMs ? [] : [{ place, heldMs, tookMs }];
    },
    stallsOf: async (stalls) => stalls,
  });
  return { pauses, hasRaced, hasFinished: played.length === 0 };
}

test("a competitor that finishes needs one play", async () => {
  expect(await race(() => 30)).toEqual({ pauses: [260], hasRaced: true, hasFinished: true });
});

test.each([280, 1_350, 4_000])("a competitor that takes %i ms gets a pause in which it finishes", async (ms) => {
  expect(await race(() => ms)).toMatchObject({ hasRaced: true, hasFinished: true });
});

test("a competitor that is too slow for any pause has not raced", async () => {
  expect(await race(() => 5_500)).toMatchObject({ hasRaced: false });
});

test("a lock in memory costs one longer pause for each place", async () => {
  const waits = new RivalWaits();
  expect(await race(behindLock, waits)).toMatchObject({ pauses: [260, 1_300], hasRaced: true });
  expect(await race(behindLock, waits)).toMatchObject({ pauses: [260], hasRaced: true });
  expect((await race(behindLock, waits, "POST /b")).pauses).toHaveLength(2);
});

test("a known lock is no excuse for a competitor that ends late", async () => {
  const waits = new RivalWaits();
  await race(behindLock, waits);
  expect(await race(() => 900, waits)).toMatchObject({ hasFinished: true });
});

test("one stall of the machine leaves no race open", async () => {
  const delays = [5_000];
  expect(await race((ms) => behindLock(ms) + (delays.pop() ?? 0))).toMatchObject({ hasRaced: true });
});
