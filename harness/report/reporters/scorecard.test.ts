import { expect, test } from "vitest";
import { reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { FAULT, row } from "../../dev/testing/trial-sketch.ts";
import { type Candidate, implied, openCandidate, settledCandidate } from "../../model/run/candidates.ts";
import { type ScoreCell, SITUATION_IDS } from "../../model/run/scorecard.ts";
import { comparedWith, knownFileOf } from "../known.ts";
import type { Report } from "../report.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { joinedRoutes, withSharedTicks } from "../route-table.ts";
import { withoutPass } from "../without-pass.ts";
import { htmlReport } from "./html/report-page.tsx";
import { keyRows } from "./key-table.ts";
import { markdownReport } from "./markdown/markdown.ts";
import { resumeText } from "./resume-text.ts";
import { scorecardOf } from "./scorecard.ts";
import { terminalReport } from "./terminal/terminal.ts";
import { briefReport } from "./terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {}, page: "report.html" };
const PAY = { route: "POST /pay" };
const passed = reportOfRoutes([PAY]);
const ONE_USER = { state: "limit", reason: "the test has one user. Add another" } as const;

/** Builds a route that passes in every column except `user`. */
function routeWith(route: string, user: Partial<ScoreCell> = ONE_USER): ReportedRoute {
  const cells = SITUATION_IDS.map(
    (situation): ScoreCell => ({ situation, state: "pass", trials: [], ...(situation === "user" && user) }),
  );
  return { route, result: "pass", repeat: "changes-nothing", operations: [route], cells };
}

const textsOf = (report: Report) => [briefReport(report, PLAIN), terminalReport(report, PLAIN), markdownReport(report)];
const marksOf = (report: Report) => scorecardOf(report).rows.flatMap(({ cells }) => cells.map(({ mark }) => mark));

test("equal reasons share a footnote, and a tick may have one", () => {
  const routes = [routeWith("POST /a"), routeWith("POST /b"), routeWith("POST /c", { reason: "only a remark" })];
  for (const text of textsOf({ ...passed, routes })) expect(text.match(/the test has one user/g)).toHaveLength(1);
  expect(terminalReport({ ...passed, routes }, PLAIN)).toMatch(
    /–1 .*\n.*–1 .*\n.*✓2 .*\n.*\n {2}1 the test.*\n {2}2 only/,
  );
  expect(briefReport({ ...passed, routes }, PLAIN)).toMatch(
    /Not tested\n {2}user of POST .a and POST .b: the test.*\n\n/,
  );
});

test.each([60, 80, 100, 120])("the grid fits into %i columns, and its marks stand below their heading", (width) => {
  const routes = ["PUT /a", "POST /orders/:id/pay-from-wallet", `POST ${"/long".repeat(10)}`].map((one) =>
    routeWith(one),
  );
  const lines = briefReport({ ...passed, routes }, { ...PLAIN, width }).split("\n");
  expect(lines.filter(({ length }) => length > width)).toEqual([]);
  const heading = lines.find((line) => / user /.test(line))?.indexOf("user") ?? 0;
  const dashes = lines.filter((line) => /✓ +– +✓/.test(line)).map((line) => line.indexOf("–") - heading);
  expect(dashes).toEqual(routes.map(() => dashes[0]));
  expect([0, 1]).toContain(dashes[0]);
});

test("no number of footnotes and notes hides an unwatched store", () => {
  const notes = Array.from({ length: 20 }, (_, index) => `reason ${index}`);
  const routes = notes.map((reason, index) => routeWith(`POST /r${index}`, { reason }));
  const watched = passed.watched && { ...passed.watched, omitted: ["MongoDB is not watched"] };
  expect(briefReport({ ...passed, routes, notes, watched }, PLAIN)).toContain("MongoDB is not watched");
});

test("the reason of an undecided route is printed once, and its fix is kept", () => {
  const text = briefReport(reportOfRoutes([PAY, { route: "PUT /cart", notTested: "a clean play got 401" }]), PLAIN);
  expect(text.match(/a clean play got 401|To accept that/g)).toEqual(["a clean play got 401", "To accept that"]);
});

test("a known failure has its own mark, also beside a new failure of its route", () => {
  const old = { ...PAY, rows: 2 };
  const report = reportOfRoutes([
    old,
    { ...old, statuses: [500, 201], trial: { ...FAULT, words: "POST /pay with an error" } },
  ]);
  const marksBeside = (earlier: Report) =>
    marksOf({ ...report, known: comparedWith(report, [knownFileOf([earlier])]) }).filter(
      (one) => one === "known" || one === "fail",
    );
  expect(marksBeside(reportOfRoutes([old]))).toEqual(["known", "fail"]);
  expect(marksBeside(report)).toEqual(["known", "known"]);
});

test("a documented limit gets a cross only with --fail-on-limits", () => {
  const routes = [routeWith("POST /a", { state: "limit", trials: [{ name: "a", result: "failed" }] })];
  expect(marksOf({ ...passed, routes })).not.toContain("fail");
  expect(marksOf({ ...passed, routes, failsOnLimits: true })).toContain("fail");
});

test("a grid of ticks says if the run does not pass", () => {
  for (const text of textsOf(withoutPass(passed))) expect(text).toMatch(/[?❔] the whole run/);
  expect(briefReport(passed, PLAIN)).not.toContain("the whole run");
});

test("an older report shows its routes without cells, or says that it has none", () => {
  const routes = [{ ...routeWith("POST /a"), cells: undefined }];
  for (const text of textsOf({ ...passed, routes })) expect(text).toMatch(/POST \/a[ |]+changes nothing/);
  for (const text of textsOf({ ...passed, routes: undefined })) expect(text).toMatch(/no scorecard/i);
});

test("a reason cannot add markup, or start a line with a command of CI", () => {
  const reason = `<img>\n${" ::error::a".repeat(30)}`;
  const report = { ...passed, routes: [routeWith("POST /a", { reason, trials: [{ name: reason, result: "right" }] })] };
  expect(htmlReport(report, []) + markdownReport(report)).not.toContain("<img>");
  expect(briefReport(report, PLAIN)).not.toMatch(/^\s*::/m);
});

test("routes whose keys do the same share a row, which only the page and --verbose show", () => {
  const routes = ["409", "409", "waits"].map((got, index) => {
    const checks = [
      { scenario: "expired-lease", situation: "the lease", got: "30 s" },
      { scenario: "duplicates-against-slow-handler", situation: "in flight", got },
      { scenario: "malformed-keys", situation: "malformed", got: "400" },
    ];
    return { ...routeWith(`POST /r${index}`), key: { checks } };
  });
  expect(keyRows({ routes })).toEqual([
    ["in flight", "waits", "POST /r2"],
    ["in flight", "409", "the other 2 routes"],
    ["the lease", "30 s", "all 3 routes with a key"],
    ["malformed", "400", "all 3 routes with a key"],
  ]);
  const report = { ...passed, routes };
  const views = [briefReport(report, PLAIN), terminalReport(report, PLAIN), htmlReport(report, [])];
  expect(views.map((view) => view.includes("all 3 routes with a key"))).toEqual([false, true, true]);
});

test("only the page and --verbose have the remarks on ticks, and the notes of routes", () => {
  const reasons = ["a plain fact", "another fact"];
  const routes = reasons.map((reason, index) => ({ ...routeWith(`POST /r${index}`, { reason }), notes: ["seen"] }));
  const report = { ...passed, routes, notes: ["of the run"] };
  expect(briefReport(report, PLAIN).match(/(?<=^ {2}user of .*: |^note: ).*/gm)).toEqual(["of the run"]);
  for (const view of [terminalReport(report, PLAIN), htmlReport(report, [])])
    for (const text of [...reasons, "of the run", "ote: seen"]) expect(view).toContain(text);
});

test("each dash has its reason, however many there are", () => {
  const reasons = Array.from({ length: 12 }, (_, index) => `fact ${index} is plain`);
  const routes = reasons.map((reason, index) => routeWith(`POST /r${index}`, { state: "limit", reason }));
  const report = { ...passed, routes: [...routes, routeWith("POST /old", { state: "limit" })], notes: ["of the run"] };
  for (const view of textsOf(report))
    for (const text of [...reasons, "no trial was played", "of the run"]) expect(view).toContain(text);
});

test("a scorecard that is too long keeps a row with a dash before one with only ticks", () => {
  const routes = [...Array.from({ length: 150 }, (_, index) => routeWith(`POST /r${index}`, {})), routeWith("PUT /z")];
  expect(briefReport({ ...passed, routes }, PLAIN)).toMatch(/PUT .z .*– .*user of PUT .z: the test has one user/s);
});

test("the page lists the candidates of a cell, failed and open ones first, with each rule and reason once", () => {
  const spared = Array.from({ length: 300 }, (_, at) =>
    settledCandidate(`hold ${at}`, implied("locked", "it <waits>")),
  );
  const candidates: Candidate[] = [
    ...spared,
    { id: "a burst", state: "passed" },
    openCandidate("<img>", "no <user>"),
    { id: "a kill", state: "failed" },
  ];
  const page = htmlReport({ ...passed, routes: [routeWith("POST /a", { candidates })] }, []);
  expect(page).toMatch(/1 failed.*a kill.*1 open.*no &lt;user.*&lt;img.*1 passed.*300 implied.*\(locked\).*hold 299/s);
  expect(page.match(/it &lt;waits/g)).toHaveLength(1);
  expect(page.match(/lists no candidates/g)).toHaveLength(SITUATION_IDS.length - 1);
});

test("a tick of another part covers the same operation, but no other one, and never an open candidate", () => {
  const stateBesideTick = (user: Partial<ScoreCell>, operations = ["POST /a"]) =>
    joinedRoutes(withSharedTicks([routeWith("POST /a", {}), { ...routeWith("POST /a", user), operations }]))[0]
      ?.cells?.[3]?.state;
  expect(stateBesideTick(ONE_USER)).toBe("pass");
  expect(stateBesideTick(ONE_USER, ["other"])).toBe("limit");
  expect(stateBesideTick({ ...ONE_USER, candidates: [openCandidate("other users", "one user")] })).toBe("limit");
});

test("the time that a route has left is the sum of all its requests", () => {
  const rows = [30_000, undefined, 40_000].map((leftMs) => ({
    ...routeWith("POST /a", {}),
    ...(leftMs && { leftMs }),
  }));
  expect(resumeText({ ...passed, routes: joinedRoutes(rows) })).toBe("To play the open trials, in about 70 seconds:");
});

test("a route that was not tested at all has its reason in place of its cells", () => {
  const report = reportOfRoutes([PAY, { route: "PUT /cart", notTested: "a clean play got 401" }]);
  const cells = SITUATION_IDS.map(
    (situation): ScoreCell => ({ situation, state: "undecided", reason: "why", trials: [] }),
  );
  const routes = report.routes?.map((one) => (one.route === "PUT /cart" ? { ...one, cells } : one));
  expect(briefReport({ ...report, routes }, PLAIN)).toMatch(/^ {2}\? PUT .cart +not tested: why$/m);
});

test("a run that its budget has ended still asks its questions, and counts its trials", () => {
  const once = [row("orders"), row("audit_log")];
  const report = reportOfRoutes(
    [{ ...PAY, changes: { once, actual: [...once, row("audit_log")] } }],
    [],
    undefined,
    true,
  );
  expect(report.verdict).toBe("inconclusive");
  expect(report.reconciliation.reason).toBeNull();
  expect(briefReport(report, PLAIN)).toMatch(/^question: .*audit_log.*tables.count/ms);
});

test("the brief form joins footnotes of dashes that differ only in their names", () => {
  const routes = ["to", "order.id, to", "sku"].map((names, index) =>
    routeWith(`POST /r${index}`, { state: "limit", reason: `no value was found for ${names}. Send one` }),
  );
  expect(briefReport({ ...passed, routes }, PLAIN)).toMatch(
    /^ {2}user: no value was found for to, order.id, sku. Send one/m,
  );
  expect(terminalReport({ ...passed, routes }, PLAIN)).toContain("3 no value was found for sku.");
});

test("long names give a heading that is read from left to right, with `at` above `once`", () => {
  const routes = [routeWith("POST /orders/:id/pay-from-the-wallet")];
  const lines = briefReport({ ...passed, routes }, { ...PLAIN, width: 100 }).split("\n");
  const at = lines.findIndex((line) => /route +retry once payload user races errors crash lease expiry$/.test(line));
  expect(lines[at - 1]).toBe(`${" ".repeat(lines[at]?.indexOf("once") ?? 0)}at`);
});

test("no row's mark contradicts its cells", () => {
  const route = routeWith("POST /a");
  const trials = [{ name: "a repeat", result: "right" as const }];
  const cells = route.cells?.map((one, at): ScoreCell => ({ ...one, state: "limit", trials: at ? [] : trials }));
  const textOf = (one: ReportedRoute) => briefReport({ ...passed, routes: [one] }, PLAIN);
  expect(textOf({ ...route, cells })).toMatch(/✓ POST .a +1 trial passed, but no column had all its trials/);
  expect(textOf({ ...route, repeat: "runs-again" })).toMatch(/– POST .a +✓.*– not or partly tested/s);
  expect(textOf(route)).toMatch(/✓ POST .a +✓.*– not tested/s);
});

test("a reason that only points to a question is left out if the list has a question", () => {
  const routes = [routeWith("POST /a", { state: "undecided", reason: "a question is open" })];
  const report: Report = { ...passed, verdict: "inconclusive", routes };
  const weakEvidence = [{ name: "views", harms: ["twice" as const], message: "A log?", choices: [] }];
  expect(briefReport(report, PLAIN)).toContain("user: a question is open");
  expect(briefReport({ ...report, weakEvidence }, PLAIN)).not.toContain("user: a question is open");
});
