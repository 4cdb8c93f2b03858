import { expect, test } from "vitest";
import type { Stage } from "../../run/stage.ts";
import type { Bookings } from "./bookings.ts";
import { Measures } from "./measures.ts";
import { measureCalls } from "./other-measures.ts";

/** Returns the open questions after one trial has sent a mail with each of these keys. */
function openAfter(keys: readonly string[], atMostOnce: boolean) {
  const running = { dependencies: { facts: { mail: { atMostOnce } } } };
  const stage = { running, target: { file: { tables: { undecided: "inconclusive" } } } } as unknown as Stage;
  const mail = { dependency: "mail", route: "POST /emails", noun: "call", result: "executed", digest: "text" };
  const trial = { marker: "a" };
  const calls = () => keys.map((undeclaredKey) => ({ trial, call: { ...mail, undeclaredKey } }));
  return measureCalls(stage, { calls } as unknown as Bookings, new Measures(true), false);
}

test("a call that a group repeats under an undeclared key is left to the owner, also with `atMostOnce`", () => {
  expect(openAfter(["one", "one"], false)).toEqual([{ dependency: "mail", route: "POST /emails" }]);
  expect(openAfter(["one", "two"], false)).toEqual([]);
  expect(openAfter(["one", "one"], true)).toHaveLength(1);
});
