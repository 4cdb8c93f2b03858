import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import { differenceInWords, differencesBetween } from "../../../model/run/state-changes.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { maskedChanges } from "./masked-changes.ts";
import { withShiftedTimes } from "./stored-times.ts";

const beganMs = Date.parse("2030-05-05T12:00:00Z");
const stateOf = (...rows: Row[]) => ({
  tables: new Map([["orders", { key: ["id"], rows: new Map(rows.map((row) => [String(row["id"]), row])) }]]),
  counters: new Map(),
});
const changes = (before: Row[], after: Row[]) =>
  maskedChanges(
    { atMs: 0, states: [stateOf(...before)] },
    { atMs: 0, states: [stateOf(...after)] },
    { beganMs, secrets: ["swordfish"] },
  );
const differences = (before: Row[], one: Row[], other: Row[]) =>
  differencesBetween(changes(before, one), changes(before, other), {}).map(differenceInWords);

test("new ids and the time of day make no difference, but an amount inside a document does", () => {
  const order = (id: string, at: string, total: number) => [
    { id, at, data: JSON.stringify({ ref: randomUUID(), total }) },
  ];
  expect(differences([], order("1", "2030-05-05 12:00:01+00", 5), order("7", "2030-05-05 12:09:00+00", 5))).toEqual([]);
  expect(differences([], order("1", "", 10), order("1", "", 5))).toEqual(["orders.data/total is 10, not 5"]);
});

test("two states of one restored row differ, and so does a period that was extended twice", () => {
  const row = (status: string, day: string) => [{ id: "1", status, until: `2030-${day}T12:00:00Z` }];
  expect(differences(row("open", "05-05"), row("paid", "07-04"), row("cancelled", "06-04"))).toEqual([
    'orders.status is "paid", not "cancelled"',
    "orders.until is <in 60 days>, not <in 30 days>",
  ]);
});

test("secrets and personal texts are hashed", () => {
  const actual = changes(
    [],
    [{ id: "1", note: "swordfish", password: "letmein", mail: "ann@example.com", pin: "4711" }],
  );
  expect(Object.values(actual[0]?.cells ?? {})).toEqual(Array(4).fill(expect.stringMatching(/^\[hash /)));
});

test.each([
  ["2030-05-05 12:00:00.123456+00", "2030-05-05 11:58:55.123456+00"],
  ["2030-05-05T14:00:30+02:00", "2030-05-05T13:59:25+02:00"],
  [`${beganMs + 7}`, `${beganMs - 64_993}`],
  [`{"until":${beganMs / 1000 + 30}}`, `{"until":${beganMs / 1000 - 35}}`],
  ["2030-06-05 12:00:00", "2030-06-05 12:00:00"],
  ["paid at 2030-05-05 12:00:00", "paid at 2030-05-05 12:00:00"],
])("%s is %s when it is 65 s older", (at, older) => {
  const shift = {
    seconds: -65,
    since: undefined,
    isDeep: true,
    moves: (ms: number) => Math.abs(ms - beganMs) < 60_000,
  };
  expect(withShiftedTimes(stateOf({ id: "1", at }), shift)).toMatchObject(stateOf({ id: "1", at: older }));
});

const NOW = String(beganMs / 1000);
test.each([
  ["julkaisu", NOW, "2061622800", "<2035-05-01T09:00:00Z>"],
  ["julkaisu", `${NOW}000`, "2061622800000", "<2035-05-01T09:00:00Z>"],
  ["creditExpiresAt", null, "2061622800", "<2035-05-01T09:00:00Z>"],
  ["saldo", "1500000000", "2061622800", "2061622800"],
  ["balance", NOW, "2061622800", "2061622800"],
  ["balance", "0", NOW, NOW],
])("%s from %s to %s is read as %s", (column, was, is, read) => {
  const at = (value: string | null) => ({ atMs: beganMs, states: [stateOf({ id: "1", [column]: value })] });
  expect(maskedChanges(at(was), at(is), { beganMs, secrets: [] })[0]?.cells).toEqual({ [column]: read });
});
