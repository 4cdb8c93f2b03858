import { expect, test } from "vitest";
import { type RequestSketch, sketchedRequests } from "../../../../dev/testing/recording-sketch.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { latePoints, tablesOfRepeat } from "./late-points.ts";

const ORDER = {
  path: "/orders",
  key: "order-12345678",
  writes: { orders: { id: "order-12345678" }, keys: { id: "1" } },
};
const note = (id: string) => ({ notes: { id } });

function rulesOf(later: readonly NonNullable<RequestSketch["writes"]>[], tables?: readonly string[], more = {}) {
  const [own, ...others] = sketchedRequests([ORDER, ...later.map((writes) => ({ path: "/edit", writes }))]);
  return latePoints({ ...own, ...more }, others, { tables, records: ["keys"] })
    .map(({ rule }) => rule?.id ?? "play")
    .join(" ");
}

test.for([
  [note("1"), ["keys"], "unread-writes"],
  [{ keys: { id: "2" } }, ["keys"], "unread-writes"],
  [note("1"), ["notes"], "play"],
  [note("1"), undefined, "play"],
  [{ keys: null }, ["keys"], "play"],
  [{ orders: { id: ORDER.key, state: "paid" } }, ["keys"], "play"],
] as const)(
  "unread-writes needs other rows in other tables, and never spares the end: %j %j",
  ([writes, tables, rule]) => {
    expect(rulesOf([writes, note("9"), {}], tables)).toBe(`play ${rule} play`);
  },
);

test("like-writes spares the middle of equal writes, but no new state", () => {
  expect(rulesOf(["1", "2", "3"].map(note))).toBe("play play like-writes play");
  expect(rulesOf(["paid", "void", "sent"].map((state) => ({ orders: { id: ORDER.key, state } })))).toBe(
    "play play play play",
  );
});

test("freed-id holds only for the id of a deleted object", () => {
  expect(rulesOf([note("1"), { orders: null }], undefined, { mayNameObject: true })).toBe("play play freed-id");
  expect(rulesOf([{ orders: null }])).toBe("play play");
});

test("the tables of a repeat are unknown with a view, a job, or an unobserved store", () => {
  const [order] = sketchedRequests([ORDER]);
  const step = (table: string, isLate = false) =>
    ({ at: { kind: "read", isLate }, tables: [table] }) as unknown as ObservedStep;
  const tablesOf = (again: readonly ObservedStep[], steps = order.steps) => tablesOfRepeat({ ...order, steps }, again);
  expect(tablesOf([step("keys")])).toEqual(["keys"]);
  for (const again of [[], [step("a_view")], [step("keys"), step("orders", true)]])
    expect(tablesOf(again)).toBeUndefined();
  expect(tablesOf([step("keys")], [step("keys")])).toBeUndefined();
});
