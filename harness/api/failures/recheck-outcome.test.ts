import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { row } from "../../dev/testing/trial-sketch.ts";
import type { TrialIdentity } from "../../model/run/trial-identity.ts";
import { missedGap } from "../../model/run/trial-situation.ts";
import { violationsOn } from "../../report/failure-cells.ts";
import { recheckOutcome } from "./recheck-outcome.ts";

const ROUTE = "POST /pay";
const PAYLOAD = { family: "other-payload", name: "its key with another amount" } as const;
const SCOPE = { family: "other-route", name: "the key of POST /ship" } as const;
const WRITE = { family: "fault", name: "an error at a write to orders" } as const;
const COMMIT = { family: "fault", name: "an error at a commit of orders" } as const;

function trial(identity: TrialIdentity, ...doubled: readonly string[]): RouteSketch {
  const once = [row("orders"), row("fees")];
  const changes = { once, actual: [...once, ...doubled.map((one) => row(one))] };
  return { route: ROUTE, changes, end: { identity }, trial: { kind: "interleaving", words: identity.name } };
}

const BROKEN = trial(WRITE, "orders");

test.each<[string, string[], RouteSketch[], RouteSketch[]]>([
  [
    "one repair of two in a cell",
    ["fixed", "still-fails"],
    [trial(SCOPE, "orders"), trial(PAYLOAD, "orders")],
    [trial(SCOPE), trial(PAYLOAD, "orders")],
  ],
  [
    "a kind of trial that the earlier run lacked",
    ["fixed"],
    [trial(SCOPE, "orders")],
    [trial(SCOPE), trial(PAYLOAD, "orders")],
  ],
  ["other harm in the same trial", ["fails-otherwise"], [BROKEN], [trial(WRITE, "fees")]],
  ["a defect at another breakpoint", ["fails-otherwise"], [BROKEN], [trial(WRITE), trial(COMMIT, "orders")]],
  ["a removed breakpoint in a cell that passes", ["fixed"], [BROKEN], [trial(COMMIT)]],
  ["a cell without a trial", ["cannot-tell"], [BROKEN], [trial(SCOPE)]],
  ["an undecided cell", ["cannot-tell"], [BROKEN], [{ ...trial(WRITE), gaps: [missedGap("errors", "a fault")] }]],
  ["a route that the test no longer sends", ["cannot-tell"], [BROKEN], [{ ...trial(WRITE), route: "POST /ship" }]],
])("%s gives %j", (_, expected, then, now) => {
  const report = reportOfRoutes(then);
  const all = violationsOn(report, ROUTE).map((one) => ({ report, violations: [one] }));
  expect(all.map((one) => recheckOutcome(one, all, reportOfRoutes(now)).state)).toEqual(expected);
});
