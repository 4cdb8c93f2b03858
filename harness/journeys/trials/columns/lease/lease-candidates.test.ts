import { expect, test } from "vitest";
import type { HandlerPoint } from "../../../../model/run/trial-plan.ts";
import { takeoverWrites } from "../../../plans/lease-plans.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { leaseCandidates, pausesOf } from "./lease-candidates.ts";

const step = (kind: HandlerPoint["kind"], place: string, more: Partial<ObservedStep> = {}): ObservedStep => ({
  at: { kind, place, statement: { name: `${kind} ${place}`, nth: 1 }, ...(more.claimed && { isLate: true }) },
  tables: [place],
  isDurable: false,
  ...more,
});
const claim = step("write", "keys", { isDurable: true, commits: ["keys"] });
const call = step("call", "bank");
const job = step("call", "mail", { claimed: ["jobs"] });
const FACTS = { pauseMs: 9_000, safeMs: 5_000, shortestMs: 1_000, isOnce: false, hasQueue: false, triesJob: true };

function candidates(points: ObservedStep[], facts: Partial<Parameters<typeof leaseCandidates>[1]> = {}) {
  const { plans, unplanned } = leaseCandidates(
    { member: "pay", points },
    { ...FACTS, unchanged: ["prices"], ...facts },
  );
  const planned = plans.map(({ settledBy, steps: [one] }) => {
    if (settledBy || one?.do !== "overtake") return settledBy?.id;
    return `${one.members.length} ${one.thenFails ? "fail" : "go"} ${one.at.place} ${one.pauseMs}`;
  });
  return [...planned, ...unplanned.map(({ why }) => (typeof why === "string" ? "open" : why.id))];
}

test("each step after a claim gets a takeover, and a request with a key also fails late", () => {
  expect(candidates([claim, step("read", "a"), step("read", "b"), call, job], { isOnce: true })).toEqual([
    "2 go a 5000",
    "2 go bank 5000",
    "2 fail a 5000",
    "2 fail bank 5000",
    "2 go b 5000",
    "1 go mail 9000",
  ]);
  const writes = Array.from({ length: 30 }, (_, at) => step("write", `t${at}`));
  expect(candidates([claim, ...writes], { isOnce: true })).toHaveLength(60);
});

test("unaffected-read holds for an unchanged table, but not for a view, a lock, a written table, or the last step", () => {
  const holds = (...rest: ObservedStep[]) => candidates([claim, call, ...rest]).includes("unaffected-read");
  const [read, write] = [step("read", "prices"), step("write", "orders")];
  expect(holds(read, write)).toBe(true);
  expect(holds(step("read", "a_view"), write)).toBe(false);
  expect(holds({ ...read, isLocking: true }, write)).toBe(false);
  expect(holds(read, step("write", "prices"))).toBe(false);
  expect(holds(read)).toBe(false);
});

test("no-claim holds if nothing follows the commit, but not if no statement was seen", () => {
  expect(candidates([call, claim])).toEqual(["no-claim"]);
  expect(candidates([])).toEqual(["open"]);
});

test("a lease cannot expire while its holder locks it", () => {
  expect(candidates([claim, step("read", "keys", { isLocking: true }), call])).toEqual(["2 go keys 5000"]);
});

test.each([
  [{ pauseMs: 0 }, ["open"]],
  [{ safeMs: undefined }, ["1 go mail 9000", "open"]],
  [{ hasQueue: true }, ["2 go bank 5000", "open"]],
  [{ triesJob: false }, ["2 go bank 5000", "shared-job"]],
])("with %o, the leases without a trial are accounted for", (facts, expected) => {
  expect(candidates([claim, call, job], facts)).toEqual(expected);
});

test("the longest pause comes first, and only a promised one may outlast the key", () => {
  expect(pausesOf(600_000, undefined)).toEqual([600_000, 65_000]);
  expect(pausesOf(600_000, 90_000, 70_000)).toEqual([91_000, 65_000]);
  expect([pausesOf(2_000, 90_000), pausesOf(0, 1)]).toEqual([[2_000], []]);
});

test("a takeover is a write that a first request does not make", () => {
  const takeover = step("write", "locks");
  expect(takeoverWrites([claim, step("read", "keys"), takeover], { member: "pay", points: [claim] })).toEqual([
    takeover,
  ]);
});

test("unaffected-read does not hold for a join with a changed table, a claimed table, or a commit", () => {
  const join = step("read", "prices", { tables: ["prices", "orders"] });
  const ofJob = step("read", "prices", { claimed: ["prices"] });
  expect(candidates([claim, call, join, step("commit", "prices"), step("write", "a")])).not.toContain(
    "unaffected-read",
  );
  expect(candidates([job, ofJob, { ...job }])).toContain("1 go prices 9000");
});

test("a plain read of a lease does not lock it, and neither does the lock of another table", () => {
  expect(candidates([claim, step("read", "keys"), step("write", "a", { isLocking: true }), call])).toContain(
    "2 go bank 5000",
  );
});
