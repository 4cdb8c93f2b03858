import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import { reviewTrial } from "./route-judge.ts";

const order = () => row("orders", { total: "30" });

function wrongAfter(orders: number, openTransaction?: { store: string; hasEndedTrial?: true }): readonly string[] {
  const trial = played("A201 A201", Array.from({ length: orders }, order), {}, openTransaction && { openTransaction });
  return reviewTrial(group({ A201: [order()] }, KEYED), trial).wrong;
}

test("an open transaction fails a trial that ends as its baseline does", () => {
  expect(wrongAfter(1)).toEqual([]);
  expect(wrongAfter(1, { store: "postgres" })).toEqual(["response: open-transaction"]);
});

test("an open transaction does not rename a failure that the trial has anyway", () => {
  expect(wrongAfter(2, { store: "postgres" })).toEqual(["orders: extra"]);
});

test("the state does not count if the service had to be killed for its transaction", () => {
  expect(wrongAfter(0, { store: "SQLite", hasEndedTrial: true })).toEqual(["response: open-transaction"]);
});
