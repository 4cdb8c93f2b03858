import { expect, test } from "vitest";
import { benchesOnRecord } from "../../dev/testing/reports-on-record.ts";
import { isTooLateFor, whyLate } from "./lateness.ts";
import { thresholdOf } from "./threshold.ts";

/** In this bench, a key adds 1.7 ms. */
const { targets } = benchesOnRecord.pass;

test("a few late starts do not spoil a median, unless --lateness forbids them", () => {
  const lateness = { p50: 100, p99: 7_000, max: 9_000 };
  expect(whyLate(lateness, targets, null)).toBeNull();
  expect(whyLate(lateness, targets, 5_000)).toBe(
    "1 % of the requests started more than 7.0 ms late, and 5.0 ms is allowed",
  );
});

test("the usual lateness must be small beside the figure that is measured", () => {
  const lateness = { p50: 2_000, p99: 3_000, max: 3_000 };
  expect(whyLate(lateness, targets, null)).toMatch(/more than 2.0 ms late, which is too much to measure 1.\d ms$/);
  const large = { value: 40_000, low: 39_000, high: 41_000 };
  const slow = targets.map((target) => ({
    ...target,
    classes: target.classes.map((one) => ({
      ...one,
      figures: one.figures.map((figure) => ({ ...figure, absolute: large, difference: large })),
    })),
  }));
  expect(whyLate(lateness, slow, null)).toBeNull();
});

test("a difference that is lost in the noise of a network is measured by its interval", () => {
  const [absolute, difference] = [
    { value: 150e3, low: 140e3, high: 160e3 },
    { value: 100, low: -6e3, high: 6e3 },
  ];
  const remote = targets.map((target) => ({
    ...target,
    classes: target.classes.map((one) => ({
      ...one,
      figures: one.figures.map((figure) => ({ ...figure, absolute, difference })),
    })),
  }));
  expect(whyLate({ p50: 700, p99: 3_000, max: 3_000 }, remote, null)).toBeNull();
});

test.each([
  ["first-use.p99 < 20ms", true],
  ["first-use.p99 < 100ms", false],
  ["first-use.p50 < 20ms", false],
])("with 1 %% of the starts 7 ms late, %s is undecided: %s", (text, isUndecided) => {
  expect(isTooLateFor(thresholdOf(text), { p50: 100, p99: 7_000, max: 9_000 }, null)).toBe(isUndecided);
});
