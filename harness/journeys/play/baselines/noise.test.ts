import { expect, test } from "vitest";
import { set } from "../../../dev/testing/trial-sketch.ts";
import { differencesBetween, type StateChange } from "../../../model/run/state-changes.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { Findings } from "../findings.ts";
import { Noise, shardedCountersIn } from "./noise.ts";

const row = (place: string, kind: StateChange["kind"] = "insert"): StateChange => ({ place, kind, cells: {} });
const extra = (...changes: StateChange[]) => differencesBetween(changes, [], {});

test("a timer explains neither a call nor a place that a request writes", () => {
  const noise = new Noise([]);
  noise.noteSteady([row("orders")]);
  for (const change of [row("orders"), row("POST /mails at mail", "call"), row("visits")])
    noise.noteTimers(extra(change));
  expect(noise.varying).toEqual({ visits: "write" });
  noise.noteSteady([row("visits")]);
  expect(noise.varying).toEqual({});
});

test("a place is left out if its owner ignores it or as a last resort, and never if it is the only one", () => {
  const noise = new Noise(["scraps"]);
  const changes = [row("orders"), row("scraps"), row("hints")];
  noise.leaveOut(extra(row("scraps"), row("hints")), changes, false);
  expect(noise.varying).toEqual({ scraps: "write" });
  noise.leaveOut(extra(row("hints")), changes, true);
  noise.leaveOut(extra(row("orders")), changes, true);
  expect([...noise.unsteady]).toEqual(["hints"]);
});

test.each<[string, boolean, StateChange, readonly StateChange[], boolean]>([
  ["a cached document", true, { ...row("thumbs"), cells: { "value/size": "200" } }, [row("views")], true],
  ["an amount", true, { ...row("payments"), cells: { cents: "200" } }, [row("views")], false],
  ["a call", true, row("POST /mails at mail", "call"), [row("views")], false],
  ["its only write", true, row("thumbs"), [], false],
  ["a second row", true, row("views"), [row("views"), row("sessions")], false],
  ["a row of a request that is no page", false, row("thumbs"), [row("views")], false],
])(
  "a replay that lacks %s (page: %s) is taken for a warm cache only if that is safe",
  (_, isPage, lacking, rest, isLeftOut) => {
    const noise = new Noise([]);
    const page = { route: "GET /", ...(isPage && { isPage }) };
    noise.leaveOutFilled(page, differencesBetween(rest, [...rest, lacking], {}), rest);
    expect(noise.ofRoute("GET /")).toEqual(isLeftOut ? { [lacking.place]: "write" } : {});
  },
);

test("a failure that turns out to be noise no longer saves trials", () => {
  const findings = new Findings();
  let fails = true;
  findings.addFailure({
    plan: sequenceTrial("repeat", ["A", "A"]),
    identity: { family: "repeat", name: "a repeat" },
    situation: "retry",
    wrong: [],
    isSlow: false,
    stillFails: () => fails,
  });
  expect([findings.dropExplained(), findings.hasFailed("repeat")]).toEqual([false, true]);
  fails = false;
  expect([findings.dropExplained(), findings.hasFailed("repeat")]).toEqual([true, false]);
});

test("an expiring key that only one play writes is left out, unless the plays also differ in their work", () => {
  const key: StateChange = { place: "redis:prices", kind: "insert", cells: {}, expires: true };
  const order: StateChange = { place: "orders", kind: "insert", cells: {} };
  const leftOut = (actual: readonly StateChange[], expected: readonly StateChange[]) => {
    const noise = new Noise([]);
    noise.leaveOutExpiring("POST /orders", differencesBetween(actual, expected, {}), expected);
    return [...noise.expiringIn("POST /orders"), ...Object.keys(noise.ofRoute("POST /other"))];
  };
  expect([leftOut([order], [order, key]), leftOut([], [order, key]), leftOut([], [key])]).toEqual([
    ["redis:prices"],
    [],
    [],
  ]);
});

test("equal sums in different rows are a sharded counter, and a transfer or a text is none", () => {
  const at = (id: string, now: string) => ({ ...set("total", "10", now, "tills"), row: id });
  expect(shardedCountersIn([at("1", "40")], [at("2", "40")])).toEqual(["tills"]);
  expect(shardedCountersIn([at("1", "40")], [at("2", "70")])).toEqual([]);
  expect(shardedCountersIn([at("1", "15"), at("2", "5")], [at("3", "15"), at("4", "5")])).toEqual([]);
  expect(shardedCountersIn([at("1", "sold")], [at("2", "sold")])).toEqual([]);
});
