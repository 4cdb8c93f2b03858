import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import {
  judgementOfRoutes,
  type RouteSketch,
  reportOfRoutes,
  type StatementSketch,
} from "../../dev/testing/route-sketch.ts";
import { row, set } from "../../dev/testing/trial-sketch.ts";
import { comparedWith, knownFileOf } from "../../report/known.ts";
import { reportSchema } from "../../report/report.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { junitReport } from "../../report/reporters/junit.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { routeRows } from "../../report/reporters/route-rows.ts";
import { terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {}, page: "report.html" };
const [PAY, SHIP] = [{ route: "POST /pay" }, { route: "POST /orders/:id/ship" }];
const TWICE = { ...PAY, rows: 2 };
const RACE = { ...TWICE, trial: { kind: "interleaving" } } as const;
const FAULT = { kind: "fault", fault: { id: "write-refused", member: "", place: "orders" } } as const;
const INSERT = "insert into orders values ($1)";

const failureOf = (route: RouteSketch) => reportOfRoutes([route]).invariants[0]?.violations[0];

test("the requests of one route share a row with the worst result, and untested routes are listed", () => {
  const report = reportOfRoutes(
    [PAY, TWICE, SHIP, { route: "PUT /cart", notTested: "a clean play got 401" }],
    ["POST /orders/{id}/ship", "POST /refunds"],
  );
  expect(reportSchema.parse(report).routes?.map(({ route, result }) => `${result} ${route}`)).toEqual([
    "fail POST /pay",
    "pass POST /orders/:id/ship",
    "inconclusive PUT /cart",
    "skip POST /refunds",
  ]);
  expect(briefReport(report, PLAIN)).toMatch(/\/ship.*\/cart(?=.*a clean play got 401).*\/refunds/s);
  for (const view of [
    terminalReport(report, PLAIN),
    markdownReport(report),
    junitReport(report),
    htmlReport(report, []),
  ])
    expect(view).toMatch(/\/ship.*same response.*\/cart(?=.*a clean play got 401).*\/refunds/s);
});

test("a pass shows its first three server errors, and --verbose has the other notes", () => {
  const report = reportOfRoutes(
    Array.from({ length: 14 }, (_, index) => ({ route: `POST /r${index}`, statuses: [201, 500], trial: RACE.trial })),
  );
  const brief = briefReport(report, PLAIN);
  expect(brief).toMatch(/\n\n(note: .*\n){3}… 11 more notes: see --verbose\n\n/);
  expect(terminalReport(report, PLAIN).match(/^note: .*is a 500/gm)).toHaveLength(14);
  expect(report.watched?.omitted.join()).not.toContain("500");
});

test("the name of a route cannot add markup or a line", () => {
  const report = reportOfRoutes([{ ...TWICE, route: "POST /<img>|\n::error::" }]);
  expect(htmlReport(report, [])).not.toContain("<img>");
  expect(markdownReport(report)).toContain("&lt;img>\\|");
  expect(briefReport(report, PLAIN)).not.toMatch(/^\s*::/m);
});

test("one wrong place under one kind of trial is one cause, and another place or kind is another", () => {
  const causesOf = (other: RouteSketch) => reportOfRoutes([TWICE, other]).causes?.length;
  expect([{ ...TWICE, ...SHIP }, { ...TWICE, table: "payouts" }, RACE].map(causesOf)).toEqual([1, 2, 2]);
});

test("a known failure accepts no other route, place, or kind of trial, and hides no untested route", () => {
  const known = [knownFileOf([reportOfRoutes([TWICE])])];
  const beside = (other: RouteSketch) => comparedWith(reportOfRoutes([other, TWICE]), known).result;
  expect(beside(SHIP)).toBe("pass");
  expect([{ ...TWICE, ...SHIP }, { ...TWICE, table: "payouts" }, RACE].map(beside)).toEqual(["fail", "fail", "fail"]);
  expect(beside({ ...SHIP, notTested: "a clean play got 401" })).toBe("inconclusive");
  expect([PAY, SHIP].map((one) => comparedWith(reportOfRoutes([one]), known).fixed.length)).toEqual([1, 0]);
});

test("the line of a route names its new failure, and not its known one", () => {
  const report = reportOfRoutes([TWICE, { ...TWICE, table: "refunds" }]);
  const known = comparedWith(report, [knownFileOf([reportOfRoutes([TWICE])])]);
  expect(routeRows({ ...report, known }).map(({ text }) => text)).toEqual([expect.stringContaining("refunds")]);
});

test("a new failure counts after any number of known ones", () => {
  const old = Array.from({ length: 12 }, (_, index) => ({ ...TWICE, route: `POST /r${index}` }));
  expect(comparedWith(reportOfRoutes([...old, TWICE]), [reportOfRoutes(old)]).new).toMatchObject([
    { operation: PAY.route },
  ]);
});

test("a key that outlives an error gets the advice of one transaction only within one database", () => {
  const claim = "insert into keys values ($1)";
  const statements: StatementSketch[] = [
    [0, claim, { hasKey: true }],
    [0, INSERT, { hasFailed: true }],
    [1, claim, { hasKey: true, result: "INSERT 0 0" }],
  ];
  const route = { ...PAY, rows: 0, statuses: [500, 409], trial: FAULT, statements } as const;
  expect(failureOf(route)).toMatchObject({ trigger: "error", advice: { id: "commit-key-with-effect" } });
  expect(failureOf({ ...route, trial: { ...FAULT, hasOneDatabase: false } })?.advice?.id).toBe(
    "leave-failed-work-open",
  );
  expect(failureOf({ ...route, statements: statements.slice(1) })).not.toHaveProperty("advice");
});

test("writes that commit apart get the advice of one transaction only within one database", () => {
  const step = {
    do: "fail",
    member: "",
    fault: { id: "write-refused", at: { kind: "write", place: "items" } },
  } as const;
  const trial = { ...FAULT, plan: { kind: "fault", words: "", steps: [step] } } as const;
  const statements: StatementSketch[] = [
    [0, INSERT],
    [0, "insert into items values ($1)", { hasFailed: true }],
    [1, INSERT],
  ];
  const route = { ...TWICE, statuses: [500, 201], trial, statements } as const;
  expect(failureOf(route)?.advice?.id).toBe("commit-writes-together");
  expect(failureOf({ ...route, trial: { ...trial, hasOneDatabase: false } })).not.toHaveProperty("advice");
  const withLog = statements.toSpliced(1, 0, [0, "insert into events values ($1)"]);
  expect(failureOf({ ...route, statements: withLog })?.advice?.facts.join()).toContain(INSERT);
});

test("a repeat that has found its key is not told to recognise retries", () => {
  expect(
    failureOf({
      ...TWICE,
      statements: [
        [0, INSERT],
        [1, INSERT],
      ],
    })?.advice?.id,
  ).toBe("recognise-retries");
  expect(
    failureOf({
      ...TWICE,
      statements: [
        [0, INSERT],
        [1, "select * from keys", { hasKey: true }],
        [1, INSERT],
      ],
    }),
  ).not.toHaveProperty("advice");
});

test("a race is blamed on a read only if that takes no lock", () => {
  const after = (read: string, more = {}) =>
    failureOf({
      ...RACE,
      statements: [
        [0, read, more],
        [1, read, more],
        [1, INSERT],
        [0, INSERT],
      ],
    });
  expect(after("select * from orders")?.advice?.id).toBe("guard-the-write");
  expect(after("select * from orders for update", { staysOpen: true })).not.toHaveProperty("advice");
});

test("a race is blamed on the read in its transaction, and not on the read of the user before it", () => {
  const reads = (request: 0 | 1) =>
    [
      [request, "select * from users"],
      [request, "select * from orders", { staysOpen: true }],
    ] as const;
  const writes = (request: 0 | 1) =>
    [
      [request, "update users set credits = credits + ?"],
      [request, "update orders set status = ?"],
    ] as const;
  const { advice } = failureOf({ ...RACE, statements: [...reads(0), ...reads(1), ...writes(1), ...writes(0)] }) ?? {};
  expect(advice?.facts).toEqual([expect.stringMatching(/^`select \* from orders` takes no lock/)]);
});

test("a race is not blamed on a read that has found its row, and only missed a new one", () => {
  const reads = (request: 0 | 1) =>
    ["sessions", "orders"].map((table) => [request, `select * from ${table}`, { result: "SELECT 1" }] as const);
  const writes = (request: 0 | 1) =>
    [
      [request, "insert into sessions values (?)"],
      [request, "update orders set status = ?"],
    ] as const;
  const { advice } = failureOf({ ...RACE, statements: [...reads(0), ...reads(1), ...writes(1), ...writes(0)] }) ?? {};
  expect(advice?.facts).toEqual([expect.stringMatching(/^`select \* from orders` takes no lock/)]);
});

test.each([
  ["id = ?", "check and write in one step"],
  ["id = ? and status = ?", "go on only if this statement has changed a row"],
])("an update where %s that changes no row gives the repair %s", (condition, repair) => {
  const [read, update] = ["select * from payments", `update payments set status = ? where ${condition}`];
  const paid = [set("status", "open", "paid", "payments"), row("orders")];
  const changes = { once: paid, actual: [...paid, row("orders")] };
  const statements = [
    [0, read],
    [1, read],
    [1, update],
    [1, INSERT],
    [0, update, { result: "0 rows" }],
    [0, INSERT],
  ] as const;
  expect(failureOf({ ...RACE, changes, statements })?.advice?.title).toBe(repair);
});

test("many routes that no journey reaches are one line in the short views", () => {
  const judgement = judgementOfRoutes([PAY]);
  const reportWith = (length: number) => {
    const unreached = Array.from({ length }, (_, index) => `POST /r${index}`);
    return reportOf({ ...judgement, history: { ...judgement.history, unreached } });
  };
  const report = reportWith(30);
  for (const view of [briefReport(report, PLAIN), markdownReport(report)]) {
    expect(view).toContain("no test reaches 30 routes: POST /r0");
    expect(view).not.toContain("/r29");
  }
  for (const view of [terminalReport(report, PLAIN), htmlReport(report, [])]) expect(view).toContain("/r29");
  expect(htmlReport(report, [])).toMatch(/<details><summary>no test reaches 30 routes.*\/r29<\/p><\/details>/);
  expect(briefReport(reportWith(5), PLAIN).match(/no test reaches it/g)).toHaveLength(5);
});

test("a server error in a race is the first note", () => {
  const others = Array.from({ length: 14 }, (_, index): RouteSketch => ({ route: `POST /r${index}`, isUnsaved: true }));
  const report = {
    ...reportOfRoutes([...others, { ...PAY, statuses: [201, 500], trial: RACE.trial }]),
    notes: ["of the run"],
  };
  for (const view of [briefReport(report, PLAIN), terminalReport(report, PLAIN), markdownReport(report)])
    expect(/note: .*/.exec(view)?.[0]).toContain("the second response is a 500");
});

test("a trial that was not reached has its reason listed, and --verbose lists all", () => {
  const report = reportOfRoutes([{ ...PAY, missedTrials: ["a kill", "a lost reply"] }]);
  expect(briefReport(report, PLAIN)).toMatch(/^Undecided\n.*(not|never) reached/m);
  expect(terminalReport(report, PLAIN)).toContain("not reached: a lost reply");
});

test("a report with a question about a provider can be read again", () => {
  const text = JSON.stringify(
    reportOfRoutes([{ route: "POST /orders", end: { mergedCalls: ["POST /charges at bank"] } }]),
  );
  expect(text).toContain("dependencies.bank.ignoresKeys: true");
  expect(reportSchema.safeParse(JSON.parse(text)).error).toBeUndefined();
});
