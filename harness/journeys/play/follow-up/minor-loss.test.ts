import { expect, test } from "vitest";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { isMinorLoss } from "./minor-loss.ts";

const KINDS = { orders: "update", notices: "insert", ledger: "insert", mail: "call", charge: "call" } as const;
const CLEAN = Object.entries(KINDS).map(([place, kind]): StateChange => ({ place, kind, cells: {} }));
const BOOKINGS = [
  { place: "mail", cells: {} },
  ...["ledger", "charge"].map((place) => ({ place, cells: { cents: "40" } })),
];

test.for([
  [["less mail", "less notices"], true],
  [["more mail"], false],
  [["less mail", "less orders"], false],
  [["less ledger"], false],
  [["less charge"], false],
] as const)("only lost calls and new rows without an amount are minor: %j is %s", ([sites, isMinor]) => {
  const places = sites.map((site) => site.replace(/^\w+ /, ""));
  expect(isMinorLoss({ level: "failure", sites, places }, CLEAN, BOOKINGS)).toBe(isMinor);
});
