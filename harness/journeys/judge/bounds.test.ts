import { expect, test } from "vitest";
import { played, row, set } from "../../dev/testing/trial-sketch.ts";
import { breachIn } from "./bounds.ts";

const call = (path: string) => ({ ...row(`POST ${path} at bank`), kind: "call" }) as const;
const CHARGE = call("/charges");
const BOOKING = row("ledger", { amount: "30" });
const effects = [{ place: CHARGE.place }, { place: "wallets", column: "balance" }, BOOKING];

test.each([
  ["a success with a charge", "A201", [CHARGE], true],
  ["a refusal after a charge", "A409", [CHARGE], true],
  ["a refusal after a debit", "A409", [set("balance", "90", "60")], true],
  ["an error after a charge", "A500", [CHARGE], true],
  ["a refusal without an effect", "A409", [], false],
  ["a refusal after a charge and its refund", "A409", [CHARGE, call("/refunds")], false],
  ["a refusal that stores its attempt", "A409", [BOOKING], false],
])("the second use of an object gets %s", (_, told, changes, isBreach) => {
  const bound = { kind: "secondUse", effects, most: 0, words: "again" };
  expect(breachIn(played(told, changes, {}, { bound })) !== null).toBe(isBreach);
});

test("only a success can lose its work", () => {
  const bound = { kind: "afterUndo", effects, least: 1, words: "lost" };
  const results = ["A200", "A409", "A500"].map((told) => breachIn(played(told, [], {}, { bound }))?.actual);
  expect(results).toEqual(["lost", undefined, undefined]);
});
