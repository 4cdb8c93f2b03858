import { expect, test } from "vitest";
import { onsetOf } from "./onset.ts";

const READINGS = [
  { rate: 25, wrong: ["orders"] },
  { rate: 50, wrong: ["orders"] },
  { rate: 100, wrong: ["orders", "funds.balance"] },
  { rate: 70, wrong: ["orders", "funds.balance"] },
];

test.each([
  ["funds.balance", 100, "did not show before at up to 50"],
  ["orders", 25, "the first rate"],
  ["grants", undefined, "which went up to 100"],
])("the sum %s went wrong at the rate %s", (name, rate, words) => {
  expect(onsetOf([name], READINGS)).toEqual({ rate, text: expect.stringContaining(words) });
});

test("a load with given rates says how to find that rate", () => {
  expect(onsetOf(["orders"], undefined).text).toContain("without a given rate");
});
