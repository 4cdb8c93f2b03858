import { expect, test } from "vitest";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { set } from "../../dev/testing/trial-sketch.ts";
import { comparedWith, knownFileOf } from "../known.ts";
import { joinedReport } from "../parts/join-reports.ts";
import { runSummarySchema } from "../run-summary-schema.ts";
import { failureCounts, knownLines } from "./failures/known-text.ts";
import { runSummaryOf, summaryText } from "./run-summary.ts";

function race(route: string, table: string, line: number, rows = 2): RouteSketch {
  const [check, insert] = [`select * from ${table}`, `insert into ${table} values (?)`];
  const more = { result: "SELECT 0", source: [{ file: "app.js", line }] };
  return {
    route,
    table,
    rows,
    trial: { kind: "interleaving" },
    end: { identity: { family: "duplicate-race", name: "a race with its duplicate" } },
    statements: [
      [0, check, more],
      [1, check, more],
      [1, insert],
      [0, insert],
    ],
  };
}

/** `BUY` and `GIFT` share one defect. */
const [BUY, GIFT, TIP] = [
  race("POST /buy", "orders", 7),
  race("POST /gift", "orders", 7),
  race("POST /tip", "tips", 9),
];
const repaired = (route: RouteSketch): RouteSketch => ({ ...route, rows: 1 });
const idsOf = (...routes: RouteSketch[]) => runSummaryOf(reportOfRoutes(routes)).findings.map(({ id }) => id);

function gateOf(saved: readonly RouteSketch[], now: readonly RouteSketch[]) {
  const known = [knownFileOf([reportOfRoutes(saved)])];
  const report = reportOfRoutes(now, [], known);
  return { ...report, known: comparedWith(report, known) };
}

test.each(["pass", "fail", "inconclusive"] as const)(
  "the summary of a run with the result %s fits its schema",
  (result) => {
    const summary = runSummarySchema.parse(JSON.parse(summaryText(runSummaryOf(reportOnRecord(result)))));
    expect(summary).toMatchObject({ result, passed: result === "pass" });
    expect(summary.findings.length + summary.reasons.length === 0).toBe(summary.passed);
  },
);

test("an id survives moved lines, another order, and other findings", () => {
  const [id, other] = idsOf(BUY, GIFT, TIP);
  expect(other).not.toBe(id);
  expect(idsOf(TIP, race("POST /gift", "orders", 20), race("POST /buy", "orders", 20))).toEqual([other, id]);
});

test("a new finding on two routes is counted once, and has one line", () => {
  const gate = gateOf([repaired(BUY), repaired(GIFT), TIP], [BUY, GIFT, TIP]);
  expect(runSummaryOf(gate).findings).toMatchObject([
    {
      number: 1,
      state: "new",
      routes: [BUY.route, GIFT.route],
      harm: "twice",
      code: [{ line: 7 }],
      repair: { id: "guard-the-write" },
    },
    { state: "known", routes: [TIP.route] },
  ]);
  expect(failureCounts(gate)).toBe("1 new failure, 1 known failure");
  expect(knownLines(gate)).toEqual([expect.stringMatching(/^new: POST \/buy: the user /)]);
});

test("a known finding is fixed under its id, but only when all its routes are", () => {
  const saved = [BUY, GIFT];
  expect(runSummaryOf(gateOf(saved, saved.map(repaired))).findings).toMatchObject([
    { id: idsOf(...saved)[0], state: "fixed" },
  ]);
  const half = gateOf(saved, [repaired(BUY), GIFT]);
  expect(runSummaryOf(half)).toMatchObject({ passed: true, findings: [{ state: "known" }] });
  expect(knownLines(half)[0]).toMatch(/^partly fixed: POST \/buy/);
  expect(runSummaryOf(gateOf(saved, [repaired(BUY)])).findings).toEqual([]);
});

test("a question comes with the lines that answer it", () => {
  const [once, twice] = [[set("balance", "90", "60")], [set("balance", "90", "30")]];
  const repeat = { effect: "runs-again", status: 201 } as const;
  const report = reportOfRoutes([{ route: "POST /pay", onceBy: {}, repeat, changes: { once, twice, actual: twice } }]);
  expect(runSummaryOf(report).questions[0]?.answers[0]?.line).toBe("journeys.smoke.routes.POST /pay: once");
});

test("a part that passes does not pass the gate for a later one", () => {
  const first = { name: "operations", folder: "", report: reportOnRecord("pass") } as const;
  const [untested, failed] = [undefined, reportOfRoutes([TIP])].map((report) =>
    runSummaryOf(joinedReport([first, { name: "journeys", folder: "journeys", report }], "it did not start")),
  );
  expect(untested?.passed).toBe(false);
  expect(untested?.reasons.join()).toContain("it did not start");
  expect(failed).toMatchObject({ passed: false, findings: [{ id: idsOf(TIP)[0] }] });
});
