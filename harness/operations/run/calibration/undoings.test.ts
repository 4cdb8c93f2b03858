import { expect, test } from "vitest";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { type CallRoles, undoingsIn } from "./undoings.ts";

const ID = "0123456789abcdef";
const roles: CallRoles = {
  isUsual: ({ route }) => ["charge", "hold", "mail"].includes(route),
  isKnown: ({ dependency }) => dependency === "stripe",
  isOptional: () => false,
  isMain: ({ route }) => route === "charge",
  mayCharge: ({ route }) => route === "charge",
  isLate: () => false,
};

function pairsOf(...calls: Partial<SeenCall>[]): readonly string[] {
  const writes = calls.map((call, at) => ({ dependency: "pay", noun: "call", names: [], made: {}, at, ...call }));
  return undoingsIn(writes as SeenCall[], roles).map(({ charge, undo }) => `${charge.route}: ${undo?.route}`);
}

test("an unusual call takes back the call whose id it has, or else the main call", () => {
  const hold = { route: "hold", made: { names: ID } };
  expect(pairsOf(hold, { route: "charge" }, { route: "release", names: [ID] }, { route: "refund" })).toEqual([
    "hold: release",
    "charge: refund",
  ]);
});

test("a mail takes nothing back, and a charge without a refund is still a charge", () => {
  const mails = ["mail", "sorry"].map((route) => ({ dependency: "mail", route }));
  expect(pairsOf({ route: "charge" }, ...mails)).toEqual(["charge: undefined"]);
  expect(pairsOf(...mails)).toEqual([]);
});

test("one refund at Stripe takes back a payment and its capture", () => {
  const payment = { dependency: "stripe", route: "intent", noun: "charge", made: { id: ID } };
  const capture = { ...payment, route: "capture", noun: "capture" };
  const refund = { dependency: "stripe", route: "refund", noun: "refund", made: { undoes: ID } };
  expect(pairsOf(payment, capture, refund)).toEqual(["capture: refund"]);
  expect(pairsOf(payment, capture)).toEqual(["capture: undefined"]);
});
