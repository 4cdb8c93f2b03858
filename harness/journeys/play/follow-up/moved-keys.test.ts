import { expect, test } from "vitest";
import { type Keys, moveThatChanges } from "./moved-keys.ts";

/** The provider keys after a takeover. `stored` is the stored time in seconds, and `play` counts the plays. */
type KeysOf = (facts: { stored: number; now: number; play: number }) => readonly unknown[];

function moveFor(...services: readonly KeysOf[]): Promise<number | undefined> {
  let [now, play] = [2e9, 0];
  const keysAt = (seconds: number): Keys => {
    const facts = { stored: 2e9 - 610 - seconds, now, play: play++ };
    return new Map(services.map((keysOf, site) => [String(site), new Set(keysOf(facts).map(String))]));
  };
  const pause = async (): Promise<void> => {
    now += 1;
  };
  return moveThatChanges([...services.keys()].map(String), keysAt(0), async (seconds) => keysAt(seconds), pause);
}

test.each<[string, KeysOf, number]>([
  ["the stored time", ({ stored }) => [stored], 1],
  ["the stored time, beside the key of a paused request", ({ stored, play }) => [stored, `own ${play}`], 1],
  ["its minute", ({ stored }) => [Math.floor(stored / 60)], 60],
  ["its date", ({ stored }) => [Math.floor(stored / 86_400)], 86_400],
])("a key from %s changes with our move", async (_, keysOf, seconds) => {
  expect(await moveFor(keysOf)).toBe(seconds);
});

test.each<[string, KeysOf]>([
  ["the clock", ({ now }) => [now]],
  ["the age of the row", ({ now, stored }) => [now - stored]],
  ["the stored time and chance", ({ stored, play }) => [`${stored} ${play}`]],
  ["a counter", ({ play }) => ["try 2", `own ${play}`]],
  ["a counter, if one rerun takes nothing over", ({ play }) => (play === 1 ? [] : ["try 2"])],
  ["a counter, if old rows are deleted", ({ now, stored }) => [now - stored > 86_400 ? "next id" : "try 2"]],
])("a key from %s stays a failure", async (_, keysOf) => {
  expect(await moveFor(keysOf)).toBeUndefined();
});

test("a key from the stored time excuses no random key of another call", async () => {
  expect(
    await moveFor(
      ({ stored }) => [stored],
      ({ play }) => [play],
    ),
  ).toBeUndefined();
});
