import { expect, test } from "vitest";
import type { Trait } from "../../../model/run/writes.ts";
import type { Part } from "./roles.ts";
import { weakCountNotes } from "./weak-counts.ts";

const part = (name: string, more: Partial<Part>, ...traits: readonly Trait[]) =>
  ({ name, role: "effect", kind: "rows", traits: new Set(traits), ...more }) as Part;

const BALANCE = part("wallets.balance", { kind: "sum" }, "untied");
const ORDER = part("orders", {}, "named");
const EXPIRING = { role: "log", isTemporary: true } as const;

test.each([
  ["only a sum that names no operation", [BALANCE], [/cancel out.*: wallets\.balance$/]],
  ["a sum beside a row that names it", [BALANCE, ORDER], []],
  ["a reservation that expires", [ORDER, part("hold:*", EXPIRING, "named")], [/expires.*: hold:\*$/]],
  ["a lock that it deletes", [ORDER, part("lock:*", { ...EXPIRING, isTransient: true }, "named")], []],
])("the notes on an operation that writes %s", (_, parts, expected) => {
  expect(weakCountNotes([{ parts, main: parts[0] }])).toEqual(expected.map((one) => expect.stringMatching(one)));
});
