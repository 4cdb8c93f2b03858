import { expect, test } from "vitest";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import type { ScoreCell } from "../../model/run/scorecard.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { keyRows } from "./key-table.ts";
import { leftOutOfRoutes } from "./route-limits.ts";
import { summaryRows } from "./summary-rows.ts";

const ROUTE: ReportedRoute = { route: "POST /orders", result: "pass", operations: [] };

test.each<[ScoreCell["state"], ScoreCell["trials"], string]>([
  ["pass", [{ name: "another amount", result: "right" }], "no harm, but its status was not checked: why"],
  ["fail", [{ name: "another amount", result: "failed" }], "see the scorecard; its status was not checked: why"],
  ["limit", [], "not checked: why"],
])("the table of keys does not contradict a cell with the state %s", (state, trials, text) => {
  const checks = [{ scenario: "other-payload-after-completion", situation: "another payload", notChecked: "why" }];
  const route: ReportedRoute = { ...ROUTE, key: { checks }, cells: [{ situation: "payload", state, trials }] };
  expect(keyRows({ routes: [route] })[0]?.[1]).toBe(text);
});

test.each([
  ["claims.state", ", except for the write to claims.state that a question asks about"],
  ["claims_archive", ""],
])("the list of excused tables does not contradict a question about %s", (name, except) => {
  const lines = leftOutOfRoutes({
    routes: [{ ...ROUTE, roles: [{ name: "claims", kind: "keys", source: "experiment" }] }],
    weakEvidence: [{ name, harms: ["twice"], message: "", choices: [] }],
  });
  expect(lines).toEqual([`not counted as effects: claims (records of keys)${except}`]);
});

test("each undecided row of the summary gives its reason", () => {
  const open = summaryRows(reportOnRecord("inconclusive")).filter(({ state }) => state === "inconclusive");
  expect(open.map(({ text }) => text)).toEqual(Array(4).fill(expect.stringMatching(/^not decided: \w/)));
});
