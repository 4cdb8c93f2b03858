import { expect, test } from "vitest";
import { objectOf, orderStates, reportOfObjects, stepOf, tangledStates } from "../dev/testing/object-sketch.ts";
import { reportOfRoutes } from "../dev/testing/route-sketch.ts";
import { joinedReport } from "./parts/join-reports.ts";
import { type Report, reportSchema } from "./report.ts";
import { htmlReport } from "./reporters/html/report-page.tsx";
import { markdownReport, markdownSummary } from "./reporters/markdown/markdown.ts";
import { stateLines } from "./reporters/state-lines.ts";
import { terminalReport } from "./reporters/terminal/terminal.ts";

const PLAIN = { color: false, callerHeaders: {} };
const COUPONS = objectOf("coupons", [
  { after: [], values: [], steps: [stepOf("redeem", { to: 1 })] },
  { after: ["redeem"], values: [], steps: [] },
]);
const textsOf = (report: Report) => [terminalReport(report, PLAIN), markdownReport(report), markdownSummary(report)];

test("the copies of an object become one, with the worst mark, before the other objects", () => {
  const copies = (["new", "failed", "asked"] as const).map((mark) => orderStates({ mark }));
  const { objects } = reportSchema.parse(JSON.parse(JSON.stringify(reportOfObjects(COUPONS, ...copies))));
  expect(objects?.map(({ object, requests }) => `${object} ${requests}`)).toEqual(["orders 45", "coupons 45"]);
  expect(objects?.[0]?.states).toEqual(copies[1]?.states);
});

test("shards that numbered their states differently keep each arrow", () => {
  const other = objectOf("coupons", [
    { after: [], values: [], steps: [stepOf("redeem", { mark: "failed" }), stepOf("expire", { to: 1 })] },
    { after: ["expire"], values: [], steps: [] },
  ]);
  const states = reportOfObjects(COUPONS, other).objects?.[0]?.states;
  expect(states?.map(({ after }) => after)).toEqual([[], ["redeem"], ["expire"]]);
  expect(states?.[0]?.steps).toMatchObject([{ to: 1, mark: "failed" }, { to: 2 }]);
});

test("two journeys keep their own objects, also in a later part of a target file", () => {
  const report = reportOfRoutes(["web", "app"].map((journey) => ({ journey, route: "POST /a", objects: [COUPONS] })));
  const first = { name: "operations", folder: "", report: reportOfRoutes([{ route: "POST /b" }]) } as const;
  const whole = joinedReport([first, { name: "journeys", folder: "journeys", report }], "");
  expect(stateLines(whole)).toEqual(["explored 2 states of coupons (web), 2 states of coupons (app)"]);
});

test("each full text has one line about states, and none without objects", () => {
  for (const text of textsOf(reportOfObjects(COUPONS, orderStates())))
    expect(text.match(/explored .*/g)).toEqual(["explored 9 states of orders, 2 states of coupons"]);
  const without = reportOfRoutes([{ route: "POST /a" }]);
  expect(without).not.toHaveProperty("objects");
  for (const text of [...textsOf(without), htmlReport(without, [])]) expect(text).not.toMatch(/explored \d|#states/);
});

test("the line names a bound among many objects, and how to extend the snapshot", () => {
  const larger = [..."abcd"].map((name) => tangledStates(name, 3));
  expect(stateLines(reportOfObjects(...larger, { ...COUPONS, bound: "2 states", isUnsaved: true }))).toEqual([
    "explored 2 states of coupons (the limit is 2 states), 3 states of a, 3 states of b, 3 states of c, and 1 more; --update-routes extends the snapshot",
  ]);
});

test("the first differences that fail nothing follow the line, and the page has all", () => {
  expect(stateLines(reportOfObjects(orderStates({ was: "refused", mark: "failed" })))).toHaveLength(1);
  const report = reportOfObjects({ ...orderStates({ outcome: "ignored", was: "refused" }), unchecked: [..."abcd"] });
  expect(stateLines(report).slice(1)).toEqual([
    "  orders, after charge, ship, refund: refund is ignored (refused in the snapshot)",
    "  orders, not fully checked: a",
    "  orders, not fully checked: b",
    "  report.html has 2 more differences from the snapshot",
  ]);
  expect(markdownReport(report)).toContain("- explored 9 states of orders\n  - orders, after");
  expect(htmlReport(report, [])).toContain("not fully checked: d");
});

test("names from the service stay text", () => {
  const name = "</svg><img>\u001b";
  const steps = [stepOf(name, { mark: "asked", was: "runs", bookings: [{ site: name }] })];
  const report = reportOfObjects(objectOf(name, [{ after: [], values: [name], steps }]));
  const page = htmlReport(report, []);
  for (const text of [page, markdownReport(report)]) expect(text).not.toContain("<img");
  for (const text of [page, ...textsOf(report)]) expect(text).not.toContain("\u001b");
});
