import { expect, test } from "vitest";
import { UsualTimers } from "./usual-timers.ts";

test("a later turn of a loop is usual, but another caller of its `sleep` helper is not", () => {
  const usual = new UsualTimers();
  usual.add("sleep.js:1\nsweep.js:4\nmain.js:9\n", 60_000);
  expect(usual.has({ site: "sleep.js:1\nsweep.js:4\n", ms: 60_000 })).toBe(true);
  expect(usual.has({ site: "sleep.js:1\npay.js:7\n", ms: 60_000 })).toBe(false);
});

test("a much longer delay of a quick timer is a back-off, but a slow timer may have any delay", () => {
  const usual = new UsualTimers();
  usual.add("pay", 100);
  usual.add("nightly", 5_000);
  expect([150, 5_000].map((ms) => usual.has({ site: "pay", ms }))).toEqual([true, false]);
  expect(usual.has({ site: "nightly", ms: 86_400_000 })).toBe(true);
});
