import { expect, test } from "vitest";
import { loadThresholdOf } from "../thresholds.ts";
import { Books, type StepCounts } from "./books.ts";
import type { JourneyStep } from "./journey.ts";
import { type Counted, mayStillHide, sumFindings } from "./sum-findings.ts";
import { SumRoles } from "./sum-roles.ts";
import type { Site, Sums } from "./sums.ts";

const SITES: readonly Site[] = [
  { name: "orders", kind: "rows", place: "orders" },
  { name: "stock", kind: "amount", place: "products", column: "stock" },
  { name: "mails", kind: "calls", place: "mails", dependency: "mail" },
];
const RIGHT = { orders: 100, stock: -200, mails: 100 };

/** 100 users have ordered two items each, and a job sends the mail. */
function countedWith(counts: Partial<StepCounts> = {}, more: Partial<Counted> = {}): Counted {
  const unit = new Map(Object.entries({ orders: 1, stock: -2 }));
  const step = { script: { method: "POST" }, hasKey: true, unit } as unknown as JourneyStep;
  const books = new Books();
  Object.assign(books.of(step), { done: 100, repeats: 7, ...counts });
  const journeys = [{ name: "smoke", steps: [step], unit: new Map([...unit, ["mails", 1]]) }];
  const roles = new SumRoles(journeys, new Map(), { ignore: [], count: [], queried: [], records: [] });
  return { file: {}, journeys, roles, books, sites: SITES, late: new Set(["mails"]), hasFaults: false, ...more };
}

function grown(sums: Partial<typeof RIGHT>): Sums {
  return new Map(Object.entries({ ...RIGHT, ...sums }));
}

function found(sums: Partial<typeof RIGHT>, counts: Partial<StepCounts> = {}, more: Partial<Counted> = {}) {
  return sumFindings(countedWith(counts, more), grown(sums)).map(
    ({ site, harm, count, excuse }) => `${site.name} ${harm} ${count} ${excuse?.level ?? "fails"}`,
  );
}

test("one unit too many or too few fails, also in a sum that falls", () => {
  expect(found({})).toEqual([]);
  expect(found({ orders: 101, stock: -204, mails: 101 })).toEqual([
    "orders twice 1 fails",
    "stock twice 2 fails",
    "mails twice 1 fails",
  ]);
  expect(found({ orders: 99, stock: -198 })).toEqual(["orders lost 1 fails", "stock lost 1 fails"]);
});

test("a request without a final response may have taken effect once, and no more", () => {
  expect(found({}, { open: 1 })).toEqual([]);
  expect(found({ orders: 101, stock: -202, mails: 101 }, { open: 1 })).toEqual([]);
  expect(found({ orders: 102 }, { open: 1 })).toEqual(["orders twice 1 fails"]);
});

test("users who stop later can hide an earlier surplus, unless the service has taken it back", () => {
  const surplus = { orders: 102, stock: -204 };
  const earlier = sumFindings(countedWith(), grown(surplus));
  const hidden = (sums: Partial<typeof RIGHT>) =>
    earlier.map((one) => mayStillHide(one, countedWith({ open: 5 }), grown(sums)));
  expect(found(surplus, { open: 5 })).toEqual([]);
  expect(hidden(surplus)).toEqual([true, true]);
  expect(hidden({})).toEqual([false, false]);
});

test("the run of another user may do the work of one who stopped before its own", () => {
  expect(found({ orders: 101 }, { unsent: 1 }, { late: new Set(["orders"]) })).toEqual([]);
  expect(found({ orders: 101 }, { unsent: 1 })).toEqual(["orders twice 1 fails"]);
});

test("missing work of a job fails only if the file says when it is due", () => {
  expect(found({ mails: 99 })).toEqual(["mails lost 1 gap"]);
  expect(found({ mails: 99 }, {}, { file: { work: { comesBackMs: 1 } } })).toEqual(["mails lost 1 fails"]);
});

test("a timer may have added a row for each user or removed old ones, unless as many requests were repeated", () => {
  expect(found({ orders: 200 })).toEqual(["orders twice 100 gap"]);
  expect(found({ orders: 80 })).toEqual(["orders lost 20 gap"]);
  expect(found({ orders: 200 }, { repeats: 100 })).toEqual(["orders twice 100 fails"]);
});

test("a threshold names a route as people write it", () => {
  for (const route of ["POST /orders/:id/ship", "post /orders/{orderId}/ship "])
    expect(loadThresholdOf(`${route}: p99 < 1s`)).toMatchObject({ operation: "POST /orders/:id/ship", limit: 1e6 });
});

test("a sum that is wrong beside right row counts has lost updates, also if requests move it both ways", () => {
  const refund = {
    script: { method: "POST" },
    unit: new Map(Object.entries({ orders: 1, stock: 2 })),
  } as unknown as JourneyStep;
  const oneWay = countedWith();
  const bothWays = { ...oneWay, journeys: oneWay.journeys.map((one) => ({ ...one, steps: [...one.steps, refund] })) };
  const lostUpdates = (counted: Counted, sums: Partial<typeof RIGHT>) =>
    sumFindings(counted, grown(sums)).flatMap(({ isOverwritten, harm }) => (isOverwritten ? [harm] : []));
  expect(lostUpdates(bothWays, { stock: -204 })).toEqual(["lost"]);
  expect(lostUpdates(oneWay, { stock: -196 })).toEqual(["lost"]);
  expect(lostUpdates(oneWay, { stock: -204 })).toEqual([]);
  expect(lostUpdates(bothWays, { stock: -204, orders: 102 })).toEqual([]);
  expect(lostUpdates({ ...bothWays, hasFaults: true }, { stock: -204 })).toEqual([]);
  // So many could be the work of a timer, or of users who stopped, unless short bursts lose updates too.
  const later = countedWith({ unsent: 40 });
  const stopped = { ...later, journeys: later.journeys.map((one) => ({ ...one, steps: [...one.steps, refund] })) };
  for (const [counted, stock] of [
    [bothWays, 0],
    [oneWay, -20],
    [stopped, -160],
  ] as const) {
    const levelWith = (raced: readonly string[]) =>
      sumFindings({ ...counted, raced }, grown({ stock }))
        .filter(({ site }) => site.name === "stock")
        .map(({ excuse }) => excuse?.level ?? "fails");
    expect([levelWith([]), levelWith(["stock"])]).toEqual([["gap"], ["fails"]]);
  }
});
