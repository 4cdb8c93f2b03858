import { expect, test } from "vitest";
import { usualPauseMs } from "./pauses.ts";

/** A play whose last statement comes after a pause of `afterMs`. */
function playWith(afterMs: number) {
  const step = { name: "select orders", kind: "read orders", afterMs: 0 };
  return { timeline: [step, { ...step, afterMs }], isPolled: false, unobservedMs: 0 };
}

test.for<[string, number, number, number | undefined, number, number[]]>([
  ["a long pause of one play is dropped if a third play lacks it", 900, 0, 0, 0, [900]],
  ["a long pause of one play stays if a third play has it too", 0, 900, 800, 900, [900]],
  ["a long pause of one play stays if the third play ends differently", 900, 0, undefined, 900, [900]],
  ["a pause of both plays needs no third play", 900, 700, 0, 900, []],
  ["a short pause needs no third play", 50, 0, 0, 50, []],
])("%s", async ([, firstMs, secondMs, thirdMs, usualMs, expectedWaits]) => {
  const waits: number[] = [];
  const found = await usualPauseMs(playWith(firstMs), playWith(secondMs), async (pauseMs) => {
    waits.push(pauseMs);
    return thirdMs === undefined ? undefined : playWith(thirdMs);
  });
  expect([found, waits]).toEqual([usualMs, expectedWaits]);
});
