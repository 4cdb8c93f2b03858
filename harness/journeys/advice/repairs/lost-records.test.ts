import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes, type StatementSketch } from "../../../dev/testing/route-sketch.ts";
import { FAULT, row } from "../../../dev/testing/trial-sketch.ts";
import type { FaultForm } from "../../../model/run/fault-form.ts";

const INSERT = "insert into orders values ($1)";
const [KEY, NONE, FAILS] = [{ hasKey: true }, { result: "SELECT 0" }, { hasFailed: true }] as const;
const TWICE = { rows: 2, trial: FAULT, statuses: [500, 201] } as const;

function failuresOf(...routes: Partial<RouteSketch>[]) {
  const report = reportOfRoutes(routes.map((one) => ({ route: "POST /orders", ...one })));
  const violations = report.invariants[0]?.violations ?? [];
  return (report.causes ?? []).map(({ violation }) => {
    const { advice, route } = violations.find(({ id }) => id === violation) ?? {};
    return `${advice?.id} @ ${route?.atFault?.text}`;
  });
}

/** A service that derives its key from the payload, so that no statement shows a key. */
const [CLAIM, SAVE, FREE] = ["set orders:? pending EX ? NX GET", "set orders:? ? EX ?", "del orders:?"];
const derived = (...end: StatementSketch[]): Partial<RouteSketch> => ({
  ...TWICE,
  statements: [
    [0, CLAIM, { result: "null" }],
    [0, INSERT.replace("orders", "posts")],
    ...end,
    [1, CLAIM, { result: "null" }],
    [1, INSERT.replace("orders", "posts")],
    [1, SAVE],
  ],
  table: "posts",
});
const FREED = derived([0, SAVE], [0, "select * from authors", FAILS], [0, FREE]);
const UNSAVED = derived([0, SAVE, FAILS], [0, FREE]);

test("a finished key that an error frees, and one that is never saved, are two failures with their own statements", () => {
  expect(failuresOf(UNSAVED, FREED)).toEqual([`commit-key-with-effect @ ${SAVE}`, `keep-finished-key @ ${FREE}`]);
});

test("an error path that resets a finished record is blamed", () => {
  const [claim, save] = ["insert into keys values (?) on conflict do nothing", "update keys set response = ?"];
  const reset = "update keys set response = null";
  const request = (one: 0 | 1): StatementSketch[] => [
    [one, claim, KEY],
    [one, INSERT],
    [one, save, KEY],
  ];
  const statements: StatementSketch[] = [...request(0), [0, reset, KEY], ...request(1)];
  expect(failuresOf({ ...TWICE, statements })).toEqual([`keep-finished-key @ ${reset}`]);
});

test("a cache is not taken for the record of a key, if the first request lacks another write too", () => {
  const statements: StatementSketch[] = [
    [0, "get totals:?", { result: "null" }],
    [0, INSERT],
    [0, "update carts set state = ?", FAILS],
    [1, "get totals:?", { result: "null" }],
    [1, INSERT],
    [1, "update carts set state = ?"],
    [1, "set totals:? ?"],
  ];
  expect(failuresOf({ ...TWICE, statements }).join()).not.toContain("totals");
});

test.each([
  ["b", "give this statement the same key in each try"],
  ["a", "look the key up as it was stored"],
])("a repeat whose lookup has the values %s, and misses the stored record, gets: %s", (digest, title) => {
  const lookup = "select * from keys where key = ?";
  const statements = ([0, 1] as const).flatMap((request): StatementSketch[] => [
    [request, lookup, { ...KEY, ...NONE, digest: request === 0 ? "a" : digest }],
    [request, INSERT],
    [request, "insert into keys values (?)", KEY],
  ]);
  const [failure] = reportOfRoutes([{ route: "POST /orders", rows: 2, statements }]).invariants[0]?.violations ?? [];
  expect([failure?.advice?.title, failure?.route?.atFault?.text]).toEqual([title, lookup]);
});

function faultAt(place: string, form?: FaultForm): Partial<RouteSketch> {
  const fault = { id: "write-refused", at: { kind: "write", place }, ...(form && { form }) } as const;
  const plan = { kind: "fault", words: "", steps: [{ do: "fail", member: "", fault }] } as const;
  return { trial: { ...FAULT, fault: { ...FAULT.fault, ...(form && { form }) }, plan } };
}

test("a deadlock gets its own repair only if the request goes on without its transaction", () => {
  const [open, update] = [{ transaction: 90, staysOpen: true } as const, "update stock set n = ?"];
  const deadlock = { ...faultAt("stock", "deadlock"), rows: 0 };
  const goesOn: StatementSketch[] = [
    [0, INSERT, open],
    [0, update, { ...FAILS, transaction: 90 }],
    [0, update],
  ];
  expect(failuresOf({ ...deadlock, statements: goesOn })).toEqual([`restart-transaction @ ${update}`]);
  const bare: StatementSketch[] = [
    [0, INSERT],
    [0, update, FAILS],
  ];
  expect(failuresOf({ ...deadlock, rows: 1, statuses: [500, 409], statements: bare })).toEqual([
    `commit-writes-together @ ${INSERT}`,
  ]);
});

test("two writes after a call belong into one transaction", () => {
  const once = [{ kind: "call", place: "POST /refunds at bank", cells: {} } as const, row("orders")];
  const statements: StatementSketch[] = [
    [0, INSERT],
    [0, "update stock set n = ?", FAILS],
    [1, INSERT],
  ];
  const changes = { once, actual: [...once, row("orders")] };
  expect(failuresOf({ ...TWICE, ...faultAt("stock"), changes, statements })).toEqual([
    `commit-writes-together @ ${INSERT}`,
  ]);
});

test("a race that sees half of the work is no failure beside the missing transaction", () => {
  const update = "update stock set n = ?";
  const apart: Partial<RouteSketch> = {
    ...TWICE,
    ...faultAt("stock"),
    statements: [
      [0, INSERT],
      [0, update, FAILS],
      [1, INSERT],
    ],
  };
  const raceWith = (read: string): Partial<RouteSketch> => ({
    table: "stock",
    rows: 0,
    trial: { kind: "interleaving" },
    statements: [
      [0, INSERT],
      [1, read],
      [0, update],
    ],
  });
  expect(failuresOf(apart, raceWith("select * from orders"))).toHaveLength(1);
  expect(failuresOf(apart, raceWith("select * from users"))).toHaveLength(2);
});
