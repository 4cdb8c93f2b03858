import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { FAULT } from "../../dev/testing/trial-sketch.ts";
import type { HandlerFault } from "../../model/run/trial-plan.ts";
import { comparedWith, knownFileOf } from "../../report/known.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {} };
const FIRST = "POST /orders #1";
const OTHER = `${FIRST} as the user of POST /orders #2`;
const TWICE = { route: "POST /orders", rows: 2 };

const leadOf = (route: RouteSketch) => toldCauses(reportOfRoutes([route]))[0]?.lead.route;

function otherUserGets(ids: Record<string, string>): RouteSketch {
  const success = { reading: "success", status: 201 } as const;
  const responses = [
    { ...success, member: FIRST, ids: { "/item_id": "7", "/id": "1" } },
    { ...success, member: OTHER, ids },
  ];
  const trial = { kind: "variation", sent: [FIRST, OTHER], words: `${FIRST}, then ${OTHER}` } as const;
  return { route: "POST /orders", trial, end: { expects: [[FIRST]], responses } };
}

test.each([
  ["wraps the first response", { "/original/body/item_id": "7", "/original/body/id": "1" }, true],
  ["shortens it", { "/id": "1" }, true],
  ["has another id", { "/item_id": "7", "/id": "2" }, false],
  ["only repeats the request", { "/item_id": "7", "/user_id": "1" }, false],
])("a response to a second user that %s is named as a leak only if it is one", (_, ids, isLeak) => {
  expect(leadOf(otherUserGets(ids))?.problem.includes("got the first user's order")).toBe(isLeak);
});

test("a trigger says that another user sends the key", () => {
  expect(leadOf(otherUserGets({}))?.trigger).toBe("another user sends the same key to POST /orders");
});

test.each<[HandlerFault, string, string]>([
  [
    { id: "write-refused", at: { kind: "write", place: "redis (set)", nth: 2 } },
    "a refused second write to redis (set)",
    "its second write to Redis (SET) fails",
  ],
  [
    { id: "kill", at: { kind: "commit", place: "orders" } },
    "a kill before its commit of orders",
    "the process is killed before its commit of orders",
  ],
])("a trigger says what goes wrong: %#", (fault, ofPlan, plain) => {
  const words = `POST /orders with ${ofPlan}`;
  const plan = { kind: "fault", words, steps: [{ do: "fail", member: "POST /orders", fault }] } as const;
  const route = leadOf({ ...TWICE, statuses: [500, 201], trial: { ...FAULT, words, plan } });
  expect([route?.trial, route?.trigger]).toEqual([words, `POST /orders: ${plain}`]);
});

test("the last line of a journey counts routes and failures", () => {
  const report = reportOfRoutes([TWICE]);
  const known = comparedWith(report, [knownFileOf([report])]);
  const lastLineOf = (one: typeof report) => briefReport(one, PLAIN).trim().split("\n").at(-1);
  expect(lastLineOf(report)).toMatch(/^FAIL {2}1 route: 1 failed; 1 failure; 1 trial in [\d.]+ s$/);
  expect(lastLineOf({ ...report, known })).toMatch(/^PASS {2}1 route: 1 known to fail; 1 trial /);
});

test("a failure offers one command, and --verbose the others", () => {
  const given = reportOfRoutes([TWICE]);
  const invariants = given.invariants.map((one) => ({
    ...one,
    violations: one.violations.map((violation) => ({ ...violation, replay: "idemproof again report.json 1" })),
  }));
  const commandsIn = (text: string) => text.match(/(?<=^ {4})(debug|replay|rerun)/gm);
  expect(commandsIn(briefReport({ ...given, invariants }, PLAIN))).toEqual(["rerun"]);
  expect(commandsIn(terminalReport({ ...given, invariants }, PLAIN))).toEqual(["debug", "replay", "rerun"]);
});

test("the page of a pass begins with its scorecard", () => {
  const page = htmlReport(
    reportOfRoutes([{ route: "POST /orders" }, { route: "POST /refunds", answer: "untested" }]),
    [],
  );
  expect(page).toMatch(/id="routes".*POST \/refunds.*What was tested.*What was not tested/s);
});
