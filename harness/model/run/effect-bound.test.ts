import { expect, test } from "vitest";
import { breachOf, EFFECT, type EffectBound } from "./effect-bound.ts";

const order = (discount: string) => ({ place: "orders", kind: "insert", cells: { discount } }) as const;
const USED = { place: "coupons", kind: "update", cells: { status: "used" } } as const;
const BOUND: EffectBound = {
  kind: "secondUse",
  effects: [{ place: "orders", cells: { discount: "500" } }],
  words: `${EFFECT} again`,
};

test("only a booking with the same amounts counts", () => {
  expect(breachOf({ ...BOUND, most: 0 }, [order("500")])).toBe("orders again");
  expect(breachOf({ ...BOUND, most: 0 }, [order("0")])).toBeUndefined();
});

test("a request that uses up another object may book again", () => {
  expect(
    breachOf({ ...BOUND, most: 0, unless: { place: "coupons", column: "status" } }, [order("500"), USED]),
  ).toBeUndefined();
});

test("a required change must write its column", () => {
  const required = (column: string) =>
    breachOf({ ...BOUND, effects: [{ place: "coupons", column }], least: 1 }, [USED]);
  expect([required("status"), required("owner")]).toEqual([undefined, "coupons.owner again"]);
});

test("a saved bound no longer holds after a repair of the earlier step", () => {
  const results = [true, false].map((repeatsStep) => breachOf({ ...BOUND, most: 0, repeatsStep }, [order("500")]));
  expect(results).toEqual(["orders again", undefined]);
});
